using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components.Editing;

/// <summary>From a draft to a revision: what it would do, why it is done, and then on trial.</summary>
public sealed partial class ChangePanel
{
    private PlanReview? _review;
    private ClusterOperation? _applied;
    private PortalError? _error;
    private string? _planned;
    private FormProblems _plannedForm = FormProblems.None;
    private bool _busy;

    [Parameter, EditorRequired]
    public DraftPage Page { get; set; } = null!;

    [Parameter, EditorRequired]
    public TopologyDraft Draft { get; set; } = null!;

    private bool MayApply =>
        !_busy && Draft.Theirs is null && !string.IsNullOrWhiteSpace(Draft.Why) && _planned == Draft.Text && _review?.MayProceed == true;

    /// <summary>As the newest snapshot has it. The last state is kept, because a snapshot lists only the latest operations.</summary>
    private ClusterOperation? Rollout() => _applied = Page.Status?.Operations.FirstOrDefault(o => o.Id == _applied?.Id) ?? _applied;

    private Task PlanAsync() => Busy(async () =>
    {
        (_planned, _plannedForm) = (Draft.Text, Draft.Problems);
        var answer = await Page.Portal.Plan(Page.Cluster, _planned);
        (_review, _error, _applied) = (PlanReview.Of(answer), answer.Error, null);
    });

    private Task ApplyAsync() => Busy(async () =>
    {
        var answer = await Page.Portal.Apply(Page.Cluster, Draft.Text, Draft.Base.ETag, Draft.Why.Trim(), _review!.Consent);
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
