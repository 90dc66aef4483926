using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Follows an action through the local agent, by the same rules as the portal.</summary>
internal sealed class ActionWatch(string state, string node, ClusterView before, TimeProvider time, TextWriter output, TextWriter notes)
{
    /// <summary>Then a member is no longer asked, because each question occupies the agent's control socket for seconds.</summary>
    private const int MostMisses = 4;

    private static readonly TimeSpan LongestAbsence = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(5);

    private readonly List<string> _silent = [];

    /// <value>The user's limit for the wait, if any.</value>
    public int? Seconds { get; init; }

    /// <param name="revision">The one that the action has made; 0: none.</param>
    /// <returns>The status that shows the result.</returns>
    /// <exception cref="AgentException">It has failed, was cancelled by a later request, or takes too long.</exception>
    public async Task<ClusterStatus> FollowAsync(ActionPlan action, long revision, CancellationToken cancellation)
    {
        var end = await UntilAsync(action.ThroughWithin, view =>
        {
            // The view has the local agent's topology, in which the action would look withdrawn until that agent has the revision.
            if (view.ReportOf(node)?.RevisionNumber < revision)
                return new ActionStep.Waiting($"{node} has not applied the revision yet");
            var now = Members.ThroughAgent(state).WithEvents(view.Status);
            // A node's events may have been missing before, and an earlier fencing must not pass for this one.
            return action.Next(now with { RecentEvents = [.. now.RecentEvents.Where(e => e.At > before.ReportOf(e.Node)?.At)] });
        }, cancellation);
        foreach (var finding in action.Findings(end.Status))
            await notes.WriteLineAsync($"{finding}");
        return end.Status;
    }

    /// <exception cref="AgentException">A group does not stop here, or does not serve on the node that got it.</exception>
    public async Task StandbyAsync(CancellationToken cancellation)
    {
        foreach (var group in Busy(before, unmanaged: true))
            await notes.WriteLineAsync($"{group} is unmanaged, so it still runs on {node}.");
        if (Busy(before, unmanaged: false) is [_, ..] groups)
        {
            var leaving = new ActionPlan(node)
            {
                Withdrawal = Withdrawals.OfStandby(before.Status, node, isStandby: true),
                WaitsFor = now => Busy(ClusterView.Of(now), unmanaged: false)
                    .Select(group => (Sentence)$"{group} still runs on {node}").FirstOrDefault(),
            };
            await FollowAsync(new(before, groups) { Leaving = node }, groups, leaving, cancellation);
        }

        if (ActionPlanner.RemainingTraffic(before.Status.Topology, node) is { } traffic)
            await notes.WriteLineAsync($"{traffic}");
    }

    /// <param name="target">Null: the pin ends, so the group may fail back.</param>
    /// <exception cref="AgentException">The group does not serve there.</exception>
    public Task MoveAsync(string group, string? target, CancellationToken cancellation) => before.Group(group) switch
    {
        not { IsWanted: true, Declared.OnEveryMember: false } => Task.CompletedTask,
        _ when target is not null => ArrivalAsync(group, target, cancellation),
        { PinnedTo: not null, Owners.Count: > 0 } =>
            FollowAsync(new(before, [group]), [group], new(group) { WaitsFor = now => MovePlanner.StillPinned(now, group) }, cancellation),
        _ => Task.CompletedTask,
    };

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
        .Select(on => (Sentence)$"{on.Report.Group} failed to stop on {on.Node}: {on.Report.Error}").FirstOrDefault();

    private List<string> Busy(ClusterView view, bool unmanaged) => [.. (view.ReportOf(node)?.Groups ?? [])
        .Where(g => !g.State.IsIdle() && unmanaged == view.Group(g.Group) is { Declared.Unmanaged: true }).Select(g => g.Group)];

    private Task ArrivalAsync(string group, string target, CancellationToken cancellation)
    {
        var pin = new ActionPlan(group) { Withdrawal = Withdrawals.OfPin(before.Status, group, target) };
        return FollowAsync(new(before, [group]) { Destination = (group, target) }, [group], pin, cancellation);
    }

    /// <param name="request">What has to happen before the groups' new places count.</param>
    private async Task FollowAsync(Relocation move, List<string> groups, ActionPlan request, CancellationToken cancellation)
    {
        var action = request with
        {
            Failure = now => move.Failure(now) ?? FailedStop(ClusterView.Of(now), groups),
            WaitsFor = now => request.WaitsFor(now) ?? (IsBlind(ClusterView.Of(now)) ? null : move.WaitsFor(now)),
        };
        var end = await UntilAsync(move.Within, now => action.Next(now.Status), cancellation);
        Conclude(move, end, groups, IsBlind(end));

        bool IsBlind(ClusterView now) => !before.HasQuorum || _silent.Contains(now.ReportOf(node)?.Membership.Coordinator ?? "");
    }

    private async Task<ClusterView> UntilAsync(TimeSpan within, Func<ClusterView, ActionStep> next, CancellationToken cancellation)
    {
        string? shown = null;
        within = Seconds is { } limit ? TimeSpan.FromSeconds(limit) : within;
        for (var began = time.GetTimestamp(); ; await Task.Delay(Pause, time, cancellation))
        {
            var now = await LookAtAllAsync(cancellation);
            var step = next(now);
            if (step is ActionStep.Withdrawn withdrawn)
                throw new AgentException($"Cancelled. {withdrawn.Reason}");
            if (step is ActionStep.Failed failed)
                throw new AgentException($"{failed.Reason}");
            if (step is not ActionStep.Waiting waiting)
                return now;
            var wait = waiting.For.ToString();
            if (time.GetElapsedTime(began) > within)
            {
                throw new AgentException($"After {within.TotalSeconds:0} s, {wait.TrimEnd('.')}. The request stays in force.",
                    Seconds is null ? ExitCodes.Failed : (int)ExitCode.TimedOut);
            }

            if (time.GetElapsedTime(began) > QuietFor && wait != shown)
                await notes.WriteLineAsync($"Waiting: {shown = wait}");
        }
    }

    /// <summary>One lost answer must not pass for a result, nor a restart of the local agent for a failure.</summary>
    private async Task<ClusterView> LookAtAllAsync(CancellationToken cancellation)
    {
        for (var (began, misses) = (time.GetTimestamp(), 0); ; await Task.Delay(Pause, time, cancellation))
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

    private void Conclude(Relocation move, ClusterView now, List<string> groups, bool isBlind)
    {
        if (isBlind)
        {
            notes.WriteLine("The result is unknown, because no coordinator with quorum answers. Run status on the other nodes.");
            return;
        }

        foreach (var group in groups.Select(now.Group).OfType<GroupView>())
        {
            if (group.Owners.Count > 0)
                output.WriteLine($"{group.Name} runs on {string.Join(", ", group.Owners)}.");
            else if (group.Plan?.Target is { } target)
                notes.WriteLine($"{group.Name} goes to {target}, which does not answer. Run status there.");
        }

        foreach (var finding in move.Findings(now.Status))
            notes.WriteLine(finding);
    }
}
