using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace ClusterPortal.Client.Components.Editing;

/// <summary>From a draft to a revision: what it would do, why it is done, and then on trial.</summary>
public sealed partial class ChangePanel
{
    private PlanReview? _review;
    private PlanReview? _revealed;
    private ClusterOperation? _applied;
    private PortalError? _error;
    private string? _planned;
    private FormProblems _plannedForm = FormProblems.None;
    private bool _busy;

    [Parameter, EditorRequired]
    public DraftPage Page { get; set; } = null!;

    [Parameter, EditorRequired]
    public TopologyDraft Draft { get; set; } = null!;

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    private bool IsPlanned => _review is not null && _planned == Draft.Text;

    private bool IsRefused => _review is { IsRefused: true } || _error is { Code: Codes.Conflict };

    private bool MayApply => !_busy && Draft.Theirs is null && IsPlanned && _review!.MayProceed;

    private static string UsualWhy => Sentence.Text($"Edit the topology");

    private string Why => string.IsNullOrWhiteSpace(Draft.Why) ? UsualWhy : Draft.Why.Trim();

    private string DraftNote => Draft switch
    {
        { Theirs: not null } => "Change_ConflictFirst",
        { HasSyntaxError: true } => "Change_SyntaxFirst",
        _ => _busy ? "Task_Applying" : "Change_Kept",
    };

    private string ApplyNote => this switch
    {
        { Draft.Theirs: not null } => "Change_ConflictFirst",
        { IsPlanned: false } => "Plan_Old",
        { _review.MayProceed: false } => "Task_Consent",
        _ => "Topology_Trial",
    };

    /// <summary>A new plan appears below the editor, which may be out of view.</summary>
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (_review is null || _review == _revealed)
            return;
        _revealed = _review;
        await Script.InvokeVoidAsync("clusterPortal.reveal", "plan");
    }

    /// <summary>As the newest snapshot has it. The last state is kept, because a snapshot lists only the latest operations.</summary>
    private ClusterOperation? Rollout() => _applied = Page.Status?.Operations.FirstOrDefault(o => o.Id == _applied?.Id) ?? _applied;

    private Task PlanAsync() => Busy(async () =>
    {
        (_planned, _plannedForm) = (Draft.Text, Draft.Problems);
        var answer = await Page.Portal.Plan(Page.Cluster, _planned);
        (_review, _error, _applied) = (PlanReview.Of(answer), answer.Error, null);
    });

    /// <summary>A draft that was edited since its plan may be half typed, so it is not sent.</summary>
    private async Task PlanAgainAsync()
    {
        _error = null;
        if (IsPlanned)
            await PlanAsync();
        else
            _review = null;
        _revealed = _review; // the page must not scroll by itself
    }

    private Task ApplyAsync() => Busy(async () =>
    {
        var answer = await Page.Portal.Apply(Page.Cluster, Draft.Text, Draft.Base.ETag, Why, _review!.Consent);
        if (answer.Error?.Code == Codes.ImpactNotAllowed)
            _review = PlanReview.Of(await Page.Portal.Plan(Page.Cluster, Draft.Text));
        if (answer.Error is { Code: "precondition-failed" })
        {
            Draft.Conflict(await Page.Portal.Topology(Page.Cluster));
            _review = null;
            return;
        }

        (_error, _applied) = (answer.Error, answer.Value);
        if (!answer.Ok)
            return;
        _review = null;
        Draft.Saved(await Page.Portal.Topology(Page.Cluster));
        await Page.EditedAsync();
    });

    private Task Touch(Action change)
    {
        change();
        return TouchedAsync();
    }

    private Task TouchedAsync()
    {
        _review = null;
        return Page.EditedAsync();
    }

    private async Task Busy(Func<Task> work)
    {
        _busy = true;
        try
        {
            await work();
        }
        finally
        {
            _busy = false;
        }
    }
}
