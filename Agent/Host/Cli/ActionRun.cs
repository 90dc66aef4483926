using System.CommandLine;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Client.Shell.Errors;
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

    /// <summary>Null: the local agent does not follow the action.</summary>
    private ActionFollower? _agent;

    /// <value>What the action has turned out to concern, such as this node. Null: it has not begun.</value>
    public string? Subject { get; private set; }

    /// <value>Null: none was made.</value>
    public ShownPlan? Plan { get; private set; }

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
            if (Waits)
                throw new AgentException("The request is in force, but its result is unknown: the agent does not report. See status.");
            return;
        }

        request = ActionInput.Of(isForNode ? request with { Node = request.Node ?? self } : request, before.Status.Topology).Request;
        var watch = new ActionWatch(_state, self, before, time, cancel)
        {
            Seconds = parsed.GetValue(Flags.Timeout),
            Note = Terminal.Note,
            Commit = step => CommitAsync(request, step, hasShownPlan: true),
            CommitUndo = CommitUndo,
        };
        var local = ForLocalAgent(request, self);
        var planned = new ActionPlanner(request, before.Status) { LocalNode = self }.Plan();
        if (planned.Error is { } error && !(local is not null && AgentDecides(request.Kind)))
            throw error.Code == Codes.Conflict ? new CliException(ExitCode.Conflict, error.Message) : new AgentException(error.Message);
        if (OperationRequest.HasPlan(request.Kind) && !ActionVerb.MakesRevision(request.Kind)
            && !await ApproveAsync(request, before.Status))
            return;
        _agent = HandToAgent(request, before);
        if (local is null)
            await CarryOutAsync(request, planned.Value!, before, watch);
        else
            await TellAgentAsync(request, local, planned.Value, before, watch);
        if (!IsDryRun)
            Terminal.Line($"{request.Kind} {Subject}: {(Waits ? "done" : "requested")}");
    }

    /// <summary>The agent knows more than the planner: of --force, of a failure that no report shows, and of whom it hears.</summary>
    private static bool AgentDecides(string kind) => kind is OperationKind.Online or OperationKind.Cleanup or OperationKind.ConfirmFenced;

    /// <summary>Before the command is sent, so that it is never unwatched. A move to the owner would seem done before its pin.</summary>
    private ActionFollower? HandToAgent(OperationRequest request, ClusterView before)
    {
        var isThere = before.Groups.Any(group => group.Name == request.Group && group.Owners.Any(owner => owner == request.Target));
        if (!ActionDriver.Hosts(request) || isThere)
            return null;
        var agent = new ActionFollower(_state, time);
        return agent.TryStart(request, before.Status, Guarded(before)) ? agent : null;
    }

    private IReadOnlyList<string> Guarded(ClusterView before) =>
        StopGuard.Guarded(before.Status, parsed.GetValue(Flags.Allow), Plan?.Plan.Impacts ?? []);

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

    /// <param name="action">Null: the planner has found nothing to follow.</param>
    private async Task TellAgentAsync(
        OperationRequest request, ControlRequest local, ActionPlan? action, ClusterView before, ActionWatch watch)
    {
        var response = ControlCommands.Show(ControlClient.Ask(_state, local));
        Subject = request.Group ?? request.Node ?? request.Target;
        NextStep.Print(request);
        if (request.Kind == OperationKind.Move && action?.Note is { } pin)
            Terminal.Note($"Note: {pin}");
        if (IsFollowed(request))
            await watch.ConfirmationAsync(local.Target!);
        else if (action is not null)
            await FollowAsync(action, before, watch);
        if (Waits && request.Kind is OperationKind.Standby or OperationKind.Move or OperationKind.Release)
            Terminal.Lines(NewOwners(request, before, Look(isNeeded: false)?.Before.Groups ?? []));
        if (Waits && request.Kind == OperationKind.Cleanup && response.Note is not null)
            throw new AgentException("The result is unknown, because not every node has answered.");
    }

    /// <summary>For an action whose command the agents have. It is followed here if the local agent does not do that.</summary>
    private async Task FollowAsync(ActionPlan action, ClusterView before, ActionWatch watch)
    {
        if (!Waits || (_agent is not null && await _agent.FollowAsync(watch.Seconds, cancel)))
            return;
        await watch.FollowAsync(StopGuard.Around(action, Guarded(before)), revision: 0);
    }

    private static IEnumerable<string> NewOwners(OperationRequest request, ClusterView before, IEnumerable<GroupView> groups) =>
        from now in groups
        let hasMoved = !now.Owners.SequenceEqual(before.Group(now.Name)?.Owners ?? [], StringComparer.Ordinal)
        where now.Owners.Count > 0 && (hasMoved || now.Name == request.Group)
        select $"{now.Name} runs on {string.Join(", ", now.Owners)}.";

    private async Task CarryOutAsync(OperationRequest request, ActionPlan action, ClusterView before, ActionWatch watch)
    {
        if (action.WholeChange is null)
        {
            Subject = action.Subject;
            Command(action);
            NextStep.Print(request);
            await FollowAsync(action, before, watch);
            return;
        }

        var beginsWithWait = Waits && action.Change is null;
        var revision = beginsWithWait ? 0 : await CommitAsync(request, action, hasShownPlan: false);
        Subject = action.Subject;
        if (!IsDryRun)
            NextStep.Print(request);
        if (!Waits)
            return;
        var end = await watch.FollowAsync(StopGuard.Around(action, Guarded(before)), revision);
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
    private void Command(ActionPlan action)
    {
        var results = action.Nodes.Select(node => (Node: node, Result: Members.Ask(node, action.Command!))).ToList();
        Terminal.Lines(results.SelectMany(one => one.Result?.Findings ?? [], (one, finding) => $"{one.Node}: {finding}"));
        if (results.FindAll(one => one.Result?.Ok != true) is [_, ..] failed)
            throw new AgentException(string.Join(' ', failed.Select(one => $"{one.Node}: {one.Result?.Error ?? "no answer in time."}")));
        if (action.FailureOfAnswers(results.ConvertAll(one => (one.Node, one.Result!))) is { } found)
            throw new AgentException($"{found}");
    }
}
