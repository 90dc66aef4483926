using ClusterPortal.Client.Model.Actions;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components.Operations;

/// <summary>Begins actions for all buttons of a page. What can hurt says first what it would do, in figures of now.</summary>
public sealed partial class ActionDialog
{
    private ConfirmDialog? _dialog;
    private OperationRequest? _request;
    private Advice? _advice;
    private PortalError? _error;

    [Parameter, EditorRequired]
    public ClusterPage Page { get; set; } = null!;

    private string? Kind => _request is null ? null : Adviser.IsRelease(_request) ? "release" : _request.Kind;

    private string Heading => Kind is null ? "" : L.Say("Ask_" + Kind, ("subject", _advice!.Subject));

    private string Verb => Kind is null ? "" : L.Say("Do_" + Kind, ("target", _request!.Target)).TrimEnd('…');

    public async Task AskAsync(OperationRequest request)
    {
        (_request, _error) = (request, null);
        _advice = Adviser.Of(Page.Status!, request, Page.Now);
        if (_advice.Grade == Grade.AtOnce)
            _error = await StartAsync();
        else
            _dialog?.Show();
        StateHasChanged();
    }

    private async Task<PortalError?> StartAsync() => (await Page.Portal.Start(Page.Cluster, _request!)).Error;
}
