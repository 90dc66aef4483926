using ClusterPortal.Client.Components;
using ClusterPortal.Client.Model;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Pages;

/// <summary>People, API tokens and the tokens that agents enrol with. A secret is shown once, on the page that made it.</summary>
public sealed partial class Access
{
    private IReadOnlyList<ClusterSummary> _clusters = [];
    private IReadOnlyList<EnrollmentTokenInfo> _enrolments = [];
    private IReadOnlyList<UserInfo> _users = [];
    private IReadOnlyList<TokenInfo> _tokens = [];
    private CreatedEnrollmentToken? _enrolment;
    private CreatedToken? _token;
    private ConfirmDialog? _deleteDialog;
    private UserInfo? _deleting;
    private PortalError? _error;
    private bool _admin;
    private bool _enrols;
    private bool _busy;
    private string _cluster = "";
    private string _node = "";
    private string _userName = "";
    private string _userRole = Roles.Viewer;
    private string _userClusters = "";
    private string _password = "";
    private string _tokenName = "";
    private string _tokenRole = Roles.Viewer;
    private string _tokenClusters = "";
    private int _days = 90;

    /// <summary>Chosen at first.</summary>
    [SupplyParameterFromQuery]
    public string? Cluster { get; set; }

    [Inject]
    private IPortal Portal { get; set; } = null!;

    protected override async Task OnInitializedAsync()
    {
        var rights = (await Portal.WhoAmI())?.ToRights() ?? new([]);
        (_admin, _enrols) = (rights.Everywhere == Roles.Admin, rights.Highest.Role == Roles.Admin);
        _clusters = [.. Portal.WatchClusters().Now.Where(c => rights.Allows(c.Cluster.Name, Roles.Admin))];
        _cluster = Cluster ?? (_clusters is [var first, ..] ? first.Cluster.Name : "");
        await LoadAsync();
    }

    private async Task LoadAsync()
    {
        if (_enrols)
            _enrolments = await Portal.EnrollmentTokens();
        if (!_admin)
            return;
        _tokens = await Portal.Tokens();
        _users = await Portal.Users();
    }

    private Task EnrolAsync() => Do(async () =>
    {
        var answer = await Portal.CreateEnrollmentToken(_cluster, _node.Trim().Length == 0 ? null : _node.Trim(), EnrolPanel.Minutes);
        _enrolment = answer.Value;
        return answer.Error;
    });

    private Task SaveUserAsync() => Do(async () =>
    {
        var name = _userName.Trim();
        var known = _users.FirstOrDefault(u => string.Equals(u.Name, name, StringComparison.OrdinalIgnoreCase));
        var answer = await Portal.SaveUser(name, GrantOf(_userRole, _userClusters), _password.Length == 0 ? null : _password, known?.ETag);
        if (answer.Ok)
            (_userName, _password, _userClusters) = ("", "", "");
        return answer.Error;
    });

    private Task CreateTokenAsync() => Do(async () =>
    {
        var answer = await Portal.CreateToken(_tokenName.Trim(), GrantOf(_tokenRole, _tokenClusters), _days);
        _token = answer.Value;
        return answer.Error;
    });

    private static Grant GrantOf(string role, string clusters) =>
        new(role, string.IsNullOrWhiteSpace(clusters)
            ? null : clusters.Split([',', '，', '、', ' '], StringSplitOptions.RemoveEmptyEntries));

    private Task RevokeAsync(TokenInfo token) => Do(async () => (await Portal.RevokeToken(token.Id, token.ETag)).Error);

    private void AskDelete(UserInfo user)
    {
        _deleting = user;
        _deleteDialog?.Show();
    }

    private async Task<PortalError?> DeleteAsync()
    {
        var error = (await Portal.DeleteUser(_deleting!.Name, _deleting.ETag)).Error;
        await LoadAsync();
        StateHasChanged();
        return error;
    }

    private async Task Do(Func<Task<PortalError?>> work)
    {
        _busy = true;
        _error = await work();
        await LoadAsync();
        _busy = false;
    }
}
