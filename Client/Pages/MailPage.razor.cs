using ClusterPortal.Client.Components;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Pages;

/// <summary>Sets up and tests the mail server for the alerts of all clusters.</summary>
public sealed partial class MailPage
{
    private const string ReadyToTest = "Mail_TestText";

    private static readonly OrderedDictionary<string, string> UsualPorts =
        new(StringComparer.Ordinal) { ["starttls"] = "587", ["tls"] = "465", ["none"] = "25" };

    private MailForm? _saved;
    private MailForm _form = new();
    private string _password = "";
    private string _recipient = "";
    private PortalError? _error;
    private RecipientTest? _test;
    private ConfirmDialog? _removal;
    private bool _isRefused;
    private bool _isSaving;
    private bool _isTesting;

    [Inject]
    private IPortal Portal { get; set; } = null!;

    private bool IsComplete => _form is { Host.Length: > 0, From.Length: > 0 };

    private bool IsEdited => _form != _saved || _password.Length > 0;

    private string StateText => _saved switch
    {
        { IsFromSettings: true } => "Mail_FromSettings",
        { Host.Length: > 0 } => "Mail_InUse",
        _ => "Mail_NotSet",
    };

    private string SaveHint => this switch
    {
        { IsComplete: false } => "Mail_Incomplete",
        { IsEdited: true } => "Mail_Unsaved",
        _ => "Mail_Saved",
    };

    private string TestHint => this switch
    {
        { _isTesting: true } => "Mail_Testing",
        { IsComplete: false } => "Mail_Incomplete",
        { _recipient: "" } => "Mail_NoRecipient",
        _ => ReadyToTest,
    };

    private string PasswordHint
    {
        get
        {
            if (_saved is not { HasPassword: true } || _form.User.Length == 0)
                return "";
            var isSameLogin = _form with { From = _saved.From } == _saved;
            return L.Say(isSameLogin ? "Mail_PasswordKept" : "Mail_PasswordAgain");
        }
    }

    protected override async Task OnInitializedAsync()
    {
        // The portal would refuse too, but would audit each visit as a refused request.
        _isRefused = (await Portal.WhoAmI())?.ToRights().Everywhere != Roles.Admin;
        if (!_isRefused)
            await ReadAsync();
    }

    private List<ValidationProblem> ErrorsOf(string pointer) => [.. (_error?.Problems ?? []).Where(problem => problem.Pointer == pointer)];

    private void ForgetOutcome()
    {
        _error = null;
        _test = null;
    }

    /// <summary>The port follows the encryption, unless the user has chosen an unusual one.</summary>
    private void ChooseSecurity(string security)
    {
        if (_form.Port == UsualPorts.GetValueOrDefault(_form.Security))
            _form.Port = UsualPorts.GetValueOrDefault(security, _form.Port);
        _form.Security = security;
        ForgetOutcome();
    }

    private async Task ReadAsync()
    {
        var answer = await Portal.ReadMailServer();
        _error = answer.Error;
        if (answer.Value is not { } saved)
            return;
        _saved = saved;
        _form = saved with { };
        _password = "";
    }

    private async Task SaveAsync()
    {
        _isSaving = true;
        _error = (await Portal.SaveMailServer(_form, _password)).Error;
        if (_error is null)
            await ReadAsync();
        _isSaving = false;
    }

    private async Task TestAsync()
    {
        ForgetOutcome();
        _isTesting = true;
        var answer = await Portal.TestMailServer(_form, _password, _recipient);
        _isTesting = false;
        _test = answer.Value;
        _error = answer.Error;
    }

    private async Task<PortalError?> RemoveAsync()
    {
        ForgetOutcome();
        var answer = await Portal.RemoveMailServer(_form.Version);
        if (answer.Ok)
            await ReadAsync();
        StateHasChanged();
        return answer.Error;
    }
}
