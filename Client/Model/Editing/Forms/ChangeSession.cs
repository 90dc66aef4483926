using ClusterPortal.Client.Model.Actions;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>
/// Takes a form from its answers over the plan to a revision. A plan makes the directors contact new servers and run new checks,
/// so it is made when an answer is complete, and never from a half-typed address or command.
/// </summary>
public sealed class ChangeSession(IPortal portal, string cluster, ChangeForm form)
{
    private Typing? _typing;

    /// <summary>Counts the edits, so that a plan of earlier answers is never shown or applied.</summary>
    private int _edits;
    private long _plannedRevision;
    private bool _isPlanWanted;
    private bool _hasEnded;

    public ChangeForm Form => form;

    public Proposal? Proposal { get; private set; }

    /// <summary>The plan of the present answers, once there is one without errors.</summary>
    public PlanReview? Review { get; private set; }

    public PortalError? Error { get; private set; }

    /// <summary>The revision on which a plan stood that could not be applied, because somebody else saved first.</summary>
    public long? OvertakenRevision { get; private set; }

    public string? Command { get; private set; }

    public string Reason { get; set; } = "";

    public string Why => string.IsNullOrWhiteSpace(Reason) ? Sentence.Text(form.Why) : Reason.Trim();

    public bool IsPlanning { get; private set; }

    public bool IsApplying { get; private set; }

    /// <summary>No plan is on its way: the user is still in a field, or the last attempt failed.</summary>
    public bool NeedsPreview => _typing is not null || (Error is not null && Review is null);

    /// <summary>The state of the cluster stands in the way, not the answers.</summary>
    public bool IsRefused => Review is { IsRefused: true } || Error is { Code: Codes.Conflict };

    public bool MayApply => Review is { MayProceed: true } && !IsApplying;

    private bool IsAnswered => !form.Questions().Any(question => form.IsMissing(question) || form.MistakeIn(question).Length > 0);

    public string TextOf(Question question) => _typing?.Question.Name == question.Name ? _typing.Text : form.AnswerTo(question);

    public IReadOnlyList<ValidationProblem> ErrorsAt(Question question)
    {
        var isJudged = form.WasTouched(question.Name) && !form.IsMissing(question) && form.MistakeIn(question).Length == 0;
        return isJudged && Proposal is not null ? [.. Proposal.ErrorsOf(question)] : [];
    }

    public bool IsWrong(Question question) => form.MistakeIn(question).Length > 0 || ErrorsAt(question).Count > 0;

    /// <summary>The errors that no field shows. They wait until the fields are right, because they often follow from those.</summary>
    public IReadOnlyList<ValidationProblem> OtherErrors() =>
        Proposal is not null && IsAnswered && !form.Questions().Any(IsWrong) ? Proposal.Errors : [];

    /// <summary>Why the change cannot be applied now; empty if it can.</summary>
    public string Obstacle()
    {
        if (NeedsPreview || MayApply)
            return "";
        if (form.Questions().FirstOrDefault(IsWrong) is { } wrong)
            return form.L.Say("Task_Correct", ("field", wrong.Label));
        if (form.Questions().FirstOrDefault(form.IsMissing) is { } missing)
            return form.L.Say("Task_Fill", ("field", missing.Label));
        return this switch
        {
            { IsApplying: true } => form.L.Say("Task_Applying"),
            { IsPlanning: true } => form.L.Say("Plan_Pending"),
            { Review: not null } => form.L.Say("Task_Consent"),
            { Proposal.ChangesNothing: true } => form.L.Say("Task_Unchanged"),
            _ => form.L.Say("Task_Invalid"),
        };
    }

    public void Type(Question question, string text)
    {
        if (_typing?.Question.Name != question.Name)
            TakeTyped();
        _typing = new Typing(question, text);
        ForgetPlan();
    }

    /// <summary>Leaving a field whose answer is planned already keeps the plan, and the consent to it.</summary>
    public Task AnswerAsync(Question question, string text)
    {
        if (_hasEnded || (_typing is null && text == form.AnswerTo(question)))
            return Task.CompletedTask;
        Type(question, text);
        return PreviewAsync();
    }

    /// <summary>A closing dialog takes the focus from its field, which must not count as an answer.</summary>
    public void End() => _hasEnded = true;

    public Task PreviewAsync()
    {
        TakeTyped();
        return PlanAsync();
    }

    /// <summary>One plan is made at a time. Answers that arrive meanwhile share the next one.</summary>
    public async Task PlanAsync()
    {
        ForgetPlan();
        Proposal = null;
        _isPlanWanted = true;
        if (IsPlanning)
            return;
        IsPlanning = true;
        try
        {
            while (_isPlanWanted)
                await PlanOnceAsync();
        }
        finally
        {
            IsPlanning = false;
        }
    }

    /// <summary>True if the portal has taken the change.</summary>
    public async Task<bool> ApplyAsync()
    {
        if (!MayApply)
            return false;
        var refusal = await SendAsync(Proposal!, Review!.Consent);
        Error = refusal;
        if (refusal is not { Code: Codes.PreconditionFailed or Codes.ImpactNotAllowed })
            return refusal is null;

        if (refusal.Code == Codes.PreconditionFailed)
            OvertakenRevision = _plannedRevision;

        // The user has not seen what the change does to the cluster as it is now, so it is planned again and not applied.
        await PlanAsync();
        Error ??= refusal.Code == Codes.ImpactNotAllowed ? refusal : new PortalError("planned-again", "");
        return false;
    }

    private async Task<PortalError?> SendAsync(Proposal proposal, string? consent)
    {
        IsApplying = true;
        try
        {
            if (form.IsStaged)
                return (await portal.Apply(cluster, proposal.Json, proposal.ETag, Why, consent)).Error;
            return (await portal.Save(cluster, proposal.Json, proposal.ETag, Why, consent)).Error;
        }
        finally
        {
            IsApplying = false;
        }
    }

    private async Task PlanOnceAsync()
    {
        var newest = await portal.Topology(cluster);
        var edits = _edits;
        _isPlanWanted = false;
        _plannedRevision = newest.Revision;
        Propose(newest);
        if (Proposal is not { Errors: [], ChangesNothing: false } proposal || !IsAnswered || _typing is not null)
            return;

        var answer = await portal.Plan(cluster, proposal.Json);
        if (edits != _edits)
            return;
        Error = answer.Error;
        if (answer.Value is { } plan && TopologyRules.Forbid(plan.Problems))
        {
            Proposal = proposal with { Errors = [.. plan.Problems.Where(problem => problem.Severity == "error")] };
            return;
        }

        Review = PlanReview.Of(answer);
        Command = CliCommand.Change(proposal.Before, proposal.Json, form.IsStaged);
    }

    private void Propose(TopologyDocument newest)
    {
        try
        {
            Proposal = Proposal.Of(form, newest);
        }
        catch (KeyNotFoundException)
        {
            Error = new PortalError("not-found", "");
        }
    }

    private void TakeTyped()
    {
        if (_typing is { } typed && typed.Text != form.AnswerTo(typed.Question))
            form.Take(typed.Question, typed.Text);
        _typing = null;
    }

    private void ForgetPlan()
    {
        _edits++;
        Review = null;
        Error = null;
        Command = null;
    }

    private sealed record Typing(Question Question, string Text);
}
