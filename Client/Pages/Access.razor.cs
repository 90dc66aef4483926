using ClusterPortal.Client.Components;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Text;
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
    private ConfirmDialog? _editDialog;
    private UserEdit _edit = new("", "");
    private UserInfo? _deleting;
    private PortalError? _error;
    private PortalError? _userError;
    private PortalError? _tokenError;
    private bool _admin;
    private bool _enrols;
    private bool _busy;
    private string _cluster = "";
    private string _node = "";
    private string _kind = "";
    private string _userName = "";
    private string _userRole = Roles.Viewer;
    private string _userClusters = "";
    private string _password = "";
    private string _tokenName = "";
    private string _tokenRole = Roles.Viewer;
    private string _tokenClusters = "";
    private int? _days = 90;

    /// <summary>Chosen at first.</summary>
    [SupplyParameterFromQuery]
    public string? Cluster { get; set; }

    /// <summary>What is to be enrolled, at first.</summary>
    [SupplyParameterFromQuery]
    public string? Kind { get; set; }

    [Inject]
    private IPortal Portal { get; set; } = null!;

    [Inject]
    private Pulse Pulse { get; set; } = null!;

    private bool IsProbe => _kind == ProbeCommand.Kind;

    /// <summary>The user who already has the name in the form for new users.</summary>
    private UserInfo? Existing => _users.FirstOrDefault(u => string.Equals(u.Name, _userName.Trim(), StringComparison.OrdinalIgnoreCase));

    protected override async Task OnInitializedAsync()
    {
        var rights = (await Portal.WhoAmI())?.ToRights() ?? new([]);
        (_admin, _enrols) = (rights.Everywhere == Roles.Admin, rights.Highest.Role == Roles.Admin);
        _clusters = [.. Portal.WatchClusters().Now.Where(c => rights.Allows(c.Cluster.Name, Roles.Admin))];
        _cluster = Cluster ?? (_clusters is [var first, ..] ? first.Cluster.Name : "");
        _kind = Kind == ProbeCommand.Kind ? Kind : "";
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

    private string FirstVipOf(string name) =>
        _clusters.Where(one => one.Cluster.Name == name).SelectMany(one => one.Addresses, (_, vip) => vip.Address).FirstOrDefault("VIP");

    private Task EnrolAsync() => Do(async () =>
    {
        var node = string.IsNullOrWhiteSpace(_node) ? null : _node.Trim();
        var answer = await Portal.CreateEnrollmentToken(_cluster, node, EnrolPanel.Minutes, IsProbe);
        _enrolment = answer.Value;
        return answer.Error;
    });

    private string ReachOf(EnrollmentTokenInfo token) =>
        token.Machines is { } machines ? L.Say("Enrolment_Machines", ("n", machines)) : token.Node ?? L.Say("Enrolment_AnyNode");

    private bool IsUsable(EnrollmentTokenInfo token) => token.ExpiresAt > Pulse.Now && token.UsedFor.Count < (token.Machines ?? 1);

    private Task RevokeAsync(EnrollmentTokenInfo token) => Do(async () =>
    {
        var error = (await Portal.RevokeEnrollmentToken(token.Id)).Error;
        if (error is null && token.Id == _enrolment?.Token.Id)
            _enrolment = null;
        return error;
    });

    private Task AddUserAsync() => Do(async () =>
    {
        var password = _password.Length == 0 ? null : _password;
        var answer = await Portal.SaveUser(_userName.Trim(), GrantOf(_userRole, _userClusters), password, etag: null);
        if (answer.Ok)
        {
            _userName = "";
            _password = "";
            _userClusters = "";
            _userRole = Roles.Viewer; // no clusters means all, so the role must not outlast them
        }

        _userError = answer.Error;
        return UnlessAtField(_userError);
    });

    private void AskEdit(UserInfo user)
    {
        _edit = new(user.Name, user.ETag) { Role = user.Role, Clusters = string.Join(", ", user.Clusters ?? []) };
        _editDialog?.Show();
    }

    private async Task<PortalError?> SaveEditAsync()
    {
        var grant = GrantOf(_edit.Role, string.IsNullOrWhiteSpace(_edit.Clusters) ? Grant.AllClusters : _edit.Clusters);
        var error = (await Portal.SaveUser(_edit.Name, grant, _edit.Password.Length == 0 ? null : _edit.Password, _edit.ETag)).Error;
        _edit.Error = error;
        await LoadAsync();
        StateHasChanged();
        return error;
    }

    private Task CreateTokenAsync() => Do(async () =>
    {
        var answer = await Portal.CreateToken(_tokenName.Trim(), GrantOf(_tokenRole, _tokenClusters), _days!.Value);
        (_token, _tokenError) = (answer.Value, answer.Error);
        return UnlessAtField(_tokenError);
    });

    private static Grant GrantOf(string role, string clusters) => new(role, NamesIn(clusters));

    private static string[]? NamesIn(string clusters) =>
        string.IsNullOrWhiteSpace(clusters) ? null : clusters.Split([',', '，', '、', ' '], StringSplitOptions.RemoveEmptyEntries);

    private static List<ValidationProblem> At(PortalError? error, string pointer) =>
        [.. (error?.Problems ?? []).Where(p => p.Pointer == pointer)];

    private static PortalError? UnlessAtField(PortalError? error) =>
        error?.Problems is [{ Pointer: "/name" or "/clusters" or "/password" or "/days" }] ? null : error;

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

    private sealed record UserEdit(string Name, string ETag)
    {
        public string Role { get; set; } = Roles.Viewer;

        public string Clusters { get; set; } = "";

        public string Password { get; set; } = "";

        public PortalError? Error { get; set; }
    }
}
