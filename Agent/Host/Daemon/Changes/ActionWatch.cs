using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>Hosts an action's rollout on a node, in the agent or in a command. It reads the cluster through the control socket.</summary>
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
    private string _shownWait = "";

    /// <value>The user's limit for the wait, if any.</value>
    public int? Seconds { get; init; }

    /// <value>Takes the lines for the operator.</value>
    public required Action<string> Note { get; init; }

    /// <value>Commits a later step of the action, and returns the number of its revision.</value>
    public Func<ActionPlan, Task<long>> Commit { get; init; } = _ => throw new NotSupportedException();

    /// <value>The same for an undo, which needs neither a plan nor every member.</value>
    public Func<ActionPlan, long> CommitUndo { get; init; } = _ => throw new NotSupportedException();

    public TimeSpan Elapsed => time.GetElapsedTime(_began);

    /// <param name="revision">The one that the action has made; 0: none.</param>
    /// <returns>The status that shows the result.</returns>
    /// <exception cref="AgentException">It has failed, was cancelled by a later request, or takes too long.</exception>
    public Task<ClusterStatus> FollowAsync(ActionPlan action, long revision)
    {
        _revision = revision;
        return RollOutAsync(OnceApplied(action));
    }

    public Task<ClusterStatus> LookAsync()
    {
        var view = LookAtAll();
        var now = Members.ThroughAgent(state).WithEvents(view.Status);
        // A node's events may have been missing before, and an earlier fencing must not pass for this one.
        return Task.FromResult(now with { RecentEvents = [.. now.RecentEvents.Where(e => e.At > before.ReportOf(e.Node)?.At)] });
    }

    public Task PauseAsync(Sentence waitsFor)
    {
        if (Elapsed > QuietFor && waitsFor.ToString() != _shownWait)
        {
            _shownWait = waitsFor.ToString();
            Note($"Waiting: {_shownWait}");
        }

        Pause();
        return Task.CompletedTask;
    }

    public void Report(ActionPlan step, ClusterStatus end)
    {
        foreach (var finding in step.Findings(end))
            Note($"{finding}");
    }

    public async Task BeginAsync(ActionPlan step, bool isUndo)
    {
        if (step.Command is { Verb: OperationKind.Move } move)
            ControlClient.Ask(state, new ControlRequest(move.Verb, move.Group, move.Target));
        else if (step.Command is { } command)
            Members.ThroughAgent(state).Ask(step.Nodes[0], command);
        else
            _revision = isUndo ? CommitUndo(step) : await Commit(step);
    }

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
                Seconds is null ? ExitCodes.Failed : ExitCodes.TimedOut),
            _ => end,
        };
    }

    /// <summary>It blocks, so that the looks, which block too, stay on this thread and off the agent's thread pool.</summary>
    private void Pause() => Task.Delay(Rollout.LookEvery, time, cancellation).GetAwaiter().GetResult();

    /// <summary>One lost answer must not pass for a result, nor a restart of the local agent for a failure.</summary>
    private ClusterView LookAtAll()
    {
        for (var (began, misses) = (time.GetTimestamp(), 0); ; Pause())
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
}
