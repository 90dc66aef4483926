using System.CommandLine;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>One action from a node: planned as the portal would, approved, sent to the agents and followed to its end.</summary>
internal sealed class ActionRun(ParseResult parsed, TimeProvider time, CancellationToken cancel)
{
    private readonly string _state = parsed.GetRequiredValue(Flags.StateDirectory);
    private readonly Approval _approval = Approval.Of(parsed, cancel);

    /// <value>What the action has turned out to concern, such as this node.</value>
    public string? Subject { get; private set; }

    /// <value>Null: none was made.</value>
    public ShownPlan? Plan { get; private set; }

    /// <inheritdoc cref="ActionPlan.Shortfall"/>
    public Sentence? Shortfall { get; private set; }

    private bool IsDryRun => parsed.GetValue(Flags.DryRun);

    private bool Waits => !parsed.GetValue(Flags.NoWait) && !IsDryRun;

    private bool NeedsPlan => IsDryRun || _approval.IsStrict;

    private TimeSpan LongestPrediction => Consent.LongestPrediction(mayRefuse: !_approval.AllowsAll);

    private Members Members => Members.ThroughAgent(_state);

    /// <param name="isForNode">It concerns this node unless it names another.</param>
    public async Task RunAsync(OperationRequest request, bool isForNode)
    {
        if (Look(isNeeded: NeedsPlan || IsFollowed(request) || ForLocalAgent(request, self: null) is null) is not var (before, self))
        {
            ControlCommands.Print(_state, ForLocalAgent(request, self: null)!);
            if (Waits && request.Kind is OperationKind.Standby or OperationKind.Move)
                Terminal.Note("The running agent does not report the progress. status shows the result.");
            return;
        }

        request = ActionInput.Of(isForNode ? request with { Node = request.Node ?? self } : request, before.Status.Topology).Request;
        var watch = new ActionWatch(_state, self, before, time, cancel)
        {
            Seconds = parsed.GetValue(Flags.Timeout),
            Commit = step => CommitAsync(request, step, hasShownPlan: true),
            CommitUndo = CommitUndo,
        };
        if (OperationRequest.HasPlan(request.Kind) && !ActionVerb.MakesRevision(request.Kind)
            && !await ApproveAsync(request, before.Status))
            return;
        if (ForLocalAgent(request, self) is not { } local)
        {
            await CarryOutAsync(request, before.Status, watch);
            return;
        }

        await TellAgentAsync(request, local, watch);
        Subject = request.Node ?? request.Group ?? request.Target;
        Shortfall = new ActionPlanner(request, before.Status).Plan().Value?.Shortfall(before.Status);
        if (Shortfall is not null)
            Terminal.Line($"{request.Kind} {Subject}: {Shortfall}");
    }

    /// <summary>A confirmation has succeeded only when it has taken effect, which the agent's answer does not show.</summary>
    private bool IsFollowed(OperationRequest request) => Waits && request.Kind == OperationKind.ConfirmFenced;

    /// <summary>The local agent takes these without a plan, so they also work where the cluster cannot be read.</summary>
    private ControlRequest? ForLocalAgent(OperationRequest request, string? self) => request.Kind switch
    {
        OperationKind.Standby or OperationKind.Online when request.Node == self =>
            new(request.Kind) { Force = parsed.GetValue(Flags.Force) },
        OperationKind.Move or OperationKind.Release => new(OperationKind.Move, request.Group, request.Target),
        OperationKind.Cleanup => new(request.Kind, request.Group, request.Node),
        OperationKind.ConfirmFenced => new(request.Kind, Target: request.Target),
        _ => null,
    };

    /// <summary>Null: the running agent is older than this command, is slow or has no topology.</summary>
    private (ClusterView Before, string Self)? Look(bool isNeeded)
    {
        try
        {
            var (view, self) = ActionWatch.Look(_state, []);
            return (ClusterView.Of(Members.WithEvents(view.WithoutWatch.Status)), self);
        }
        catch (AgentException) when (!isNeeded)
        {
            return null;
        }
    }

    /// <returns>False: it was a dry run.</returns>
    private async Task<bool> ApproveAsync(OperationRequest request, ClusterStatus status)
    {
        if (await PlanAsync(request, status) is not { } plan)
            return true;
        var shown = ShownPlan.OnNode(plan with { Notes = request.Kind == OperationKind.Move ? [] : plan.Notes }).WithObstacles();
        Plan = shown;
        if (IsDryRun)
            Terminal.Lines(PlanView.Lines(shown, parsed.GetValue(Flags.AllWarnings)));
        foreach (var warning in PlanView.Warnings(shown.Plan, parsed.GetValue(Flags.AllWarnings)))
            Terminal.Note(warning);
        _approval.Enforce(shown);
        if (IsDryRun)
            return false;
        Approval.PrintImpacts(shown);
        if (request.Kind == OperationKind.Online && new ActionPlanner(request, status).Plan().Value?.Note is { } note)
            Terminal.Note($"Note: {note}");
        await _approval.ProceedAsync(shown with { Objections = [] }); // the agent's own answer names an obstacle
        return true;
    }

    /// <summary>Null: there is none, and the command needs none.</summary>
    private async Task<TopologyPlan?> PlanAsync(OperationRequest request, ClusterStatus status)
    {
        using var limit = new CancellationTokenSource(NeedsPlan ? Timeout.InfiniteTimeSpan : LongestPrediction, time);
        try
        {
            var planner = new RequestPlanner(new MemberAccess(status, status.Topology, new MemberChannel(Members, status)));
            var plan = await planner.PlanActionAsync(request, limit.Token);
            return plan.Error is { } error && NeedsPlan ? throw new AgentException(error.Message) : plan.Value;
        }
        catch (Exception e) when (!NeedsPlan)
        {
            Terminal.Note(
                $"warning: The effect could not be predicted{(e is OperationCanceledException ? " in time." : ": " + e.Message)}");
            return null;
        }
    }

    private async Task TellAgentAsync(OperationRequest action, ControlRequest request, ActionWatch watch)
    {
        var response = ControlCommands.Show(ControlClient.Ask(_state, request));
        NextStep.Print(action);
        // The note comes before the wait, because the pin also remains if the move fails.
        if (request is { Verb: OperationKind.Move, Target: not null })
            Terminal.Note($"The move pins {request.Group} to {request.Target}. The command \"release {request.Group}\" removes the pin.");
        if (Waits && request.Verb == OperationKind.Standby)
            await watch.StandbyAsync();
        else if (IsFollowed(action))
            await watch.ConfirmationAsync(request.Target!);
        // A move to a node that is ruled out has always been a valid way to pin a group for later.
        else if (Waits && request.Verb == OperationKind.Move && (request.Target is null || response.Note is null))
            await watch.MoveAsync(request.Group!, request.Target);
    }

    private async Task CarryOutAsync(OperationRequest request, ClusterStatus status, ActionWatch watch)
    {
        var planned = new ActionPlanner(request, status).Plan();
        var action = planned.Value ?? throw new AgentException(planned.Error!.Message);
        IReadOnlyList<(string, CommandResult)> answers = [];
        if (action.WholeChange is null)
            answers = await CommandAsync(request, action, watch);
        else
            await ChangeAsync(request, action, watch);
        Subject = action.Subject.ToString();
        Shortfall = watch.Shortfall ?? action.ShortfallOfAnswers(answers);
        if (!IsDryRun)
            Terminal.Line($"{request.Kind} {action.Subject}: {Shortfall?.ToString() ?? (Waits ? "done" : "requested")}");
    }

    private async Task ChangeAsync(OperationRequest request, ActionPlan first, ActionWatch watch)
    {
        var beginsWithWait = Waits && first.Change is null;
        var revision = beginsWithWait ? 0 : await CommitAsync(request, first, hasShownPlan: false);
        if (!IsDryRun)
            NextStep.Print(request);
        if (!Waits)
            return;
        var end = await watch.FollowAsync(first, revision);
        Terminal.Lines(RolloutFollower.NewProblems(watch.ProblemsSinceStart(end)));
    }

    /// <summary>One revision for each step of the action. A command that does not wait makes all steps in one.</summary>
    private async Task<long> CommitAsync(OperationRequest request, ActionPlan step, bool hasShownPlan)
    {
        var session = new ChangeSession(parsed, time, cancel) { HasShownPlan = hasShownPlan, Approval = _approval };
        var change = Waits ? step.Change! : step.WholeChange!;
        var applied = await session.ApplyAsync(change(session.Topology), action: request);
        Plan = applied.Plan;
        if (IsDryRun)
            _approval.Check(applied.Plan);
        return applied.Revision.Number;
    }

    private long CommitUndo(ActionPlan undo)
    {
        var held = JoinSecret.Of(StateDirectory.Open(_state));
        try
        {
            return new MemberCommit(held, Members).CommitUndo(undo.Change!(held.Topology));
        }
        catch (AgentException e)
        {
            throw new AgentException($"The action has cost clients their service, and was not undone: {e.Message}", e);
        }
    }

    /// <summary>Every agent is asked, whatever the others say.</summary>
    private async Task<List<(string, CommandResult)>> CommandAsync(OperationRequest request, ActionPlan action, ActionWatch watch)
    {
        var results = action.Nodes.Select(node => (Node: node, Result: Members.Ask(node, action.Command!))).ToList();
        Terminal.Lines(results.SelectMany(one => one.Result?.Findings ?? [], (one, finding) => $"{one.Node}: {finding}"));
        if (results.FindAll(one => one.Result?.Ok != true) is [_, ..] failed)
            throw new AgentException(string.Join(' ', failed.Select(one => $"{one.Node}: {one.Result?.Error ?? "no answer in time."}")));
        NextStep.Print(request);
        if (Waits)
            await watch.FollowAsync(action, revision: 0);
        return results.ConvertAll(one => (one.Node, one.Result!));
    }
}
