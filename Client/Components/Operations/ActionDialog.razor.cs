using ClusterPortal.Client.Model.Actions;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components.Operations;

/// <summary>Begins actions for all buttons of a page. What can hurt shows the portal's plan first.</summary>
public sealed partial class ActionDialog
{
    private ConfirmDialog? _dialog;
    private OperationRequest? _request;
    private Advice? _advice;
    private PlanReview? _review;
    private PortalError? _error;
    private FormProblems _names = FormProblems.None;
    private bool _isPlanning;
    private bool _acceptsRisks;
    private int _asked;
    private string _why = "";

    [Parameter, EditorRequired]
    public ClusterPage Page { get; set; } = null!;

    private OperationRequest WithReason => _request! with { Why = _why.Trim() };

    private string? Kind => _request is null ? null : Adviser.IsRelease(_request) ? "release" : _request.Kind;

    private string Heading => Kind is null ? "" : L.Say("Ask_" + Kind, ("subject", _advice!.Subject));

    private string Verb => Kind is null ? "" : L.Say("Do_" + Kind, ("target", _request!.Target)).TrimEnd('…');

    /// <summary>Fencing is urgent and has a confirmation of its own, so it does not wait for the plan.</summary>
    private bool Blocked => _advice?.Grade != Grade.Typed && (_isPlanning || MustStayOn || _review?.MayProceed == false);

    /// <summary>Other actions may wait for their obstacle to end, but this one would stop halfway.</summary>
    private bool MustStayOn => IsObstructed && Kind == OperationKind.OutOfService;

    private string? BlockedWhy => this switch
    {
        { _isPlanning: true } => L.Say("Plan_Pending"),
        { MustStayOn: true } => L.Say("Leave_Obstructed"),
        _ => null,
    };

    private bool IsObstructed => _review?.Plan.Problems.Any(problem => problem.Code == OperationRequest.Obstructed) == true;

    /// <summary>A take-over has no plan to show. Its preflight finds the risks, and stops it unless the user has accepted them.</summary>
    private bool StopsAtRisks => Kind == OperationKind.TakeOver && !_acceptsRisks;

    private bool IsRefused => IsObstructed || _review is { IsRefused: true } || _error is { Code: Codes.Conflict };

    public async Task AskAsync(OperationRequest request)
    {
        var (asked, advice) = (++_asked, Adviser.Of(Page.Status!, request, Page.Now));
        (_request, _advice, _review, _error) = (request, advice, null, null);
        _why = request.Why;
        _acceptsRisks = false;
        _isPlanning = OperationRequest.HasPlan(request.Kind);
        if (advice.Grade != Grade.AtOnce)
            _dialog?.Show();
        StateHasChanged();
        var plan = _isPlanning ? await Page.Portal.PlanAction(Page.Cluster, request) : null;
        var isHarmless = advice.Grade == Grade.AtOnce && (plan is null || Adviser.IsHarmless(request, plan));
        var error = isHarmless ? (await Page.Portal.Start(Page.Cluster, request, plan?.Value?.Consent)).Error : null;
        if (error?.Code == Codes.ImpactNotAllowed)
            (plan, error, isHarmless) = (await Page.Portal.PlanAction(Page.Cluster, request), null, false);
        if (asked != _asked)
            return; // another button was pressed meanwhile, and the dialog is about that
        (_isPlanning, _review, _error) = (false, plan is null ? null : PlanReview.Of(plan), plan?.Error ?? error);
        _names = plan?.Value?.Problems.Count > 0 ? FormProblems.Naming(Page.Status?.Topology) : FormProblems.None;
        // A refusal opens the dialog too, because the button may be far from the top of the page.
        if (advice.Grade == Grade.AtOnce && (!isHarmless || error is not null))
            _dialog?.Show();
        StateHasChanged();
    }

    /// <summary>Starts nothing, however harmless the action has become: the user may have left the screen.</summary>
    private async Task PlanAgainAsync()
    {
        _error = null;
        if (!OperationRequest.HasPlan(_request!.Kind))
            return;
        var asked = ++_asked;
        _isPlanning = true;
        var plan = await Page.Portal.PlanAction(Page.Cluster, _request);
        if (asked != _asked)
            return;
        _isPlanning = false;
        _advice = Adviser.Of(Page.Status!, _request, Page.Now);
        _review = PlanReview.Of(plan);
        _error = plan.Error;
    }

    private string CommandLine() => CliCommand.Action(Page.Cluster, WithReason) + (StopsAtRisks ? " --allow none" : "");

    private async Task<PortalError?> StartAsync()
    {
        var consent = StopsAtRisks ? TopologyPlan.NoImpact : _review?.Consent;
        var error = (await Page.Portal.Start(Page.Cluster, WithReason, consent)).Error;
        if (error?.Code == Codes.ImpactNotAllowed)
        {
            _review = PlanReview.Of(await Page.Portal.PlanAction(Page.Cluster, _request!)) ?? _review;
            StateHasChanged();
        }

        return error;
    }
}
