using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The command as the host of an action's rollout. It reads the cluster through the local agent.</summary>
internal sealed class ActionWatch(string state, string node, ClusterView before, TimeProvider time, CancellationToken cancellation)
    : IActionHost
{
    /// <summary>Then a member is no longer asked, because each question occupies the agent's control socket for seconds.</summary>
    private const int MostMisses = 4;

    private static readonly TimeSpan LongestAbsence = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(5);

    private readonly List<string> _silent = [];
    private long _began;
    private long _revision;
    private bool _needsEvents;
    private string _shownWait = "";

    /// <value>The user's limit for the wait, if any.</value>
    public int? Seconds { get; init; }

    /// <value>Commits a later step of the action, and returns the number of its revision.</value>
    public required Func<ActionPlan, Task<long>> Commit { get; init; }

    /// <value>The same for an undo, which needs neither a plan nor every member.</value>
    public required Func<ActionPlan, long> CommitUndo { get; init; }

    /// <inheritdoc cref="ActionPlan.Shortfall"/>
    public Sentence? Shortfall { get; private set; }

    public TimeSpan Elapsed => time.GetElapsedTime(_began);

    /// <param name="revision">The one that the action has made; 0: none.</param>
    /// <returns>The status that shows the result.</returns>
    /// <exception cref="AgentException">It has failed, was cancelled by a later request, or takes too long.</exception>
    public Task<ClusterStatus> FollowAsync(ActionPlan action, long revision)
    {
        _revision = revision;
        _needsEvents = true;
        return RollOutAsync(OnceApplied(action));
    }

    public async Task<ClusterStatus> LookAsync()
    {
        var view = await LookAtAllAsync();
        if (!_needsEvents)
            return view.Status;
        var now = Members.ThroughAgent(state).WithEvents(view.Status);
        // A node's events may have been missing before, and an earlier fencing must not pass for this one.
        return now with { RecentEvents = [.. now.RecentEvents.Where(e => e.At > before.ReportOf(e.Node)?.At)] };
    }

    public Task PauseAsync(Sentence waitsFor)
    {
        if (Elapsed > QuietFor && waitsFor.ToString() != _shownWait)
        {
            _shownWait = waitsFor.ToString();
            Terminal.Note($"Waiting: {_shownWait}");
        }

        return Task.Delay(Rollout.LookEvery, time, cancellation);
    }

    public void Report(ActionPlan step, ClusterStatus end)
    {
        foreach (var finding in step.Findings(end))
            Terminal.Note($"{finding}");
        Shortfall = step.Shortfall(end);
    }

    public async Task BeginAsync(ActionPlan step, bool isUndo)
    {
        if (step.Command is { } move)
            ControlClient.Ask(state, new ControlRequest(move.Verb, move.Group, move.Target));
        else
            _revision = isUndo ? CommitUndo(step) : await Commit(step);
    }

    /// <exception cref="AgentException">A group does not stop here, or does not serve on the node that got it.</exception>
    public async Task StandbyAsync()
    {
        foreach (var group in Busy(before, unmanaged: true))
            Terminal.Note($"{group} is unmanaged, so it still runs on {node}.");
        if (Busy(before, unmanaged: false) is [_, ..] groups)
        {
            var leaving = new ActionPlan(node)
            {
                Withdrawal = Withdrawals.OfStandby(before.Status, node, isStandby: true),
                WaitsFor = now => Busy(ClusterView.Of(now), unmanaged: false)
                    .Select(group => (Sentence)$"{group} still runs on {node}").FirstOrDefault(),
            };
            await FollowAsync(new(before, groups) { Leaving = node }, groups, leaving);
        }

        if (ActionPlanner.RemainingTraffic(before.Status.Topology, node) is { } traffic)
            Terminal.Note($"{traffic}");
    }

    /// <param name="target">Null: the pin ends, so the group may fail back.</param>
    /// <exception cref="AgentException">The group does not serve there.</exception>
    public Task MoveAsync(string group, string? target) => before.Group(group) switch
    {
        not { IsWanted: true, Declared.OnEveryMember: false } => Task.CompletedTask,
        _ when target is not null => ArrivalAsync(group, target),
        { PinnedTo: not null, Owners.Count: > 0 } =>
            FollowAsync(new(before, [group]), [group], new(group) { WaitsFor = now => MovePlanner.StillPinned(now, group) }),
        _ => Task.CompletedTask,
    };

    /// <summary>The agent passes a confirmation on to the coordinator, and takes it itself if that does not answer.</summary>
    /// <exception cref="AgentException">It does not take effect.</exception>
    public Task ConfirmationAsync(string target)
    {
        var coordinator = before.ReportOf(node)?.Membership.Coordinator;
        var taker = coordinator is not null && before.ReportOf(coordinator) is not null ? coordinator : node;
        _silent.Add(target);
        return FollowAsync(ConfirmationPlanner.Follow(target, [taker], before.Status, newestEvent: long.MinValue), revision: 0);
    }

    public IEnumerable<string> ProblemsSinceStart(ClusterStatus now) =>
        new ServiceWatch(before, new([], []), now.Cluster.Revision).Reasons(ClusterView.Of(now));

    public static (ClusterView View, string Node) Look(string state, List<string> skipped)
    {
        var answer = ControlClient.Ask(state, new("snapshot") { Peers = skipped });
        var (topology, own, peers) = JsonSerializer.Deserialize(answer.Text!, RelayJson.Default.MemberReports)!;
        return (ClusterView.Of(MemberStatus.Of(CanonicalJson.ReadStored(topology), [own, .. peers])), own.Node);
    }

    private static Sentence? FailedStop(ClusterView now, List<string> groups) => groups.SelectMany(name => now.Group(name)?.Reports ?? [])
        .Where(on => on.Report.State == GroupState.Blocked)
        .Select(on => Relocation.FailedStop(now, on.Node, on.Report)).FirstOrDefault();

    private List<string> Busy(ClusterView view, bool unmanaged) => [.. (view.ReportOf(node)?.Groups ?? [])
        .Where(g => !g.State.IsIdle() && unmanaged == view.Group(g.Group) is { Declared.Unmanaged: true }).Select(g => g.Group)];

    private Task ArrivalAsync(string group, string target)
    {
        var pin = new ActionPlan(group) { Withdrawal = Withdrawals.OfPin(before.Status, group, target) };
        return FollowAsync(new(before, [group]) { Destination = (group, target) }, [group], pin);
    }

    /// <param name="request">What has to happen before the groups' new places count.</param>
    private async Task FollowAsync(Relocation move, List<string> groups, ActionPlan request)
    {
        var action = request with
        {
            Failure = now => move.Failure(now) ?? FailedStop(ClusterView.Of(now), groups),
            WaitsFor = now => request.WaitsFor(now) ?? (IsBlind(ClusterView.Of(now)) ? null : move.WaitsFor(now)),
            ThroughWithin = move.Within,
            IsUnderWay = move.IsUnderWay,
        };
        var end = ClusterView.Of(await RollOutAsync(action));
        Conclude(move, end, groups, IsBlind(end));

        bool IsBlind(ClusterView now) => !before.HasQuorum || _silent.Contains(now.ReportOf(node)?.Membership.Coordinator ?? "");
    }

    /// <summary>A look has the local agent's topology, in which the step would seem withdrawn until that agent has its revision.</summary>
    private ActionPlan OnceApplied(ActionPlan step) => step with
    {
        Withdrawal = now => IsBehind(now) ? null : step.Withdrawal(now),
        Failure = now => IsBehind(now) ? null : step.Failure(now),
        WaitsFor = now => IsBehind(now) ? (Sentence)$"{node} has not applied the revision yet" : step.WaitsFor(now),
        Afterwards = (now, hasFailed) => step.Afterwards(now, hasFailed) is { } next ? OnceApplied(next) : null,
        Undo = now => step.Undo(now) is { } undo ? OnceApplied(undo) : null,
    };

    private bool IsBehind(ClusterStatus now) => now.Nodes.Any(one => one.Name == node && one.Report?.RevisionNumber < _revision);

    private async Task<ClusterStatus> RollOutAsync(ActionPlan action)
    {
        _began = time.GetTimestamp();
        var rollout = new ActionRollout(this) { Limit = Seconds is { } limit ? TimeSpan.FromSeconds(limit) : null };
        var (result, end) = await rollout.FollowAsync(action);
        var stands = action.WholeChange is not null && _revision == 0 ? "Nothing was changed." : "The request stays in force.";
        return result switch
        {
            ActionStep.Withdrawn withdrawn => throw new AgentException($"Cancelled. {withdrawn.Reason}"),
            ActionStep.Failed failed => throw new AgentException($"{failed.Reason}"),
            ActionStep.TimedOut late => throw new AgentException(
                $"After {late.After.TotalSeconds:0} s, {late.For.ToString().TrimEnd('.')}. {stands}",
                Seconds is null ? ExitCodes.Failed : (int)ExitCode.TimedOut),
            _ => end,
        };
    }

    /// <summary>One lost answer must not pass for a result, nor a restart of the local agent for a failure.</summary>
    private async Task<ClusterView> LookAtAllAsync()
    {
        for (var (began, misses) = (time.GetTimestamp(), 0); ; await Task.Delay(Rollout.LookEvery, time, cancellation))
        {
            try
            {
                var view = Look(state, _silent).View;
                var missing = view.Members.Where(name => view.IsSeenByPeers(name) && !view.IsReporting(name) && !_silent.Contains(name))
                    .ToList();
                if (missing.Count > 0 && ++misses < MostMisses)
                    continue;
                _silent.AddRange(missing);
                return view;
            }
            catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning && time.GetElapsedTime(began) < LongestAbsence)
            {
                misses = 0;
            }
        }
    }

    private static void Conclude(Relocation move, ClusterView now, List<string> groups, bool isBlind)
    {
        if (isBlind)
        {
            Terminal.Note("The result is unknown, because no coordinator with quorum answers. Run status on the other nodes.");
            return;
        }

        foreach (var group in groups.Select(now.Group).OfType<GroupView>())
        {
            if (group.Owners.Count > 0)
                Terminal.Line($"{group.Name} runs on {string.Join(", ", group.Owners)}.");
            else if (group.Plan?.Target is { } target)
                Terminal.Note($"{group.Name} goes to {target}, which does not answer. Run status there.");
        }

        foreach (var finding in move.Findings(now.Status))
            Terminal.Note($"{finding}");
    }
}
