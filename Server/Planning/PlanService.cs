using System.Globalization;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Planning;

/// <summary>Says what a change would do before it is made. Changes nothing.</summary>
public sealed class PlanService(
    TopologyService topologies, WhatIfService whatIf, ReadinessService readiness, EventStore events, LiveClusters live, AgentReview agents,
    TimeProvider time)
{
    private const int MostLateness = 20;

    /// <summary>How far ahead groups are followed: a failback may wait for some seconds.</summary>
    private const int Seconds = 30;

    /// <param name="askNodes">Whether nodes may run OCF and fence agents for their metadata: only for an admin.</param>
    public async Task<Answer<TopologyPlan>> PlanAsync(
        string cluster, ClusterTopology topology, bool askNodes, CancellationToken cancellationToken)
    {
        var checkedPlan = topologies.Plan(cluster, topology);
        if (checkedPlan.Value is not { } plan || TopologyRules.Forbid(plan.Problems) || plan.Changes.Count == 0 || live.Find(cluster) is not { } there)
            return checkedPlan;
        var (status, before) = (there.Snapshots.Now, there.Head.Topology);
        topology = TopologySecrets.Restore(topology, before).Topology; // else *** would count as a change
        var predicted = await whatIf.PredictAsync(there, p => p.Answer(new WhatIfQuestion { Seconds = Seconds }, topology), cancellationToken);
        var removal = new RemovalReview(status, before, topology, time.GetUtcNow());
        var planner = new ChangePlanner(removal.Status, before, topology, removal.Correct(predicted.Groups));
        var timing = before.Timing == topology.Timing ? null : new TimingReview(before.Timing, topology.Timing, await LatenessAsync(there, cancellationToken));
        var (problems, notes) = askNodes ? await agents.ReviewAsync(there, topology, cancellationToken) : ([], []);
        notes = [.. planner.Restarts(), .. notes];
        return Answers.Ok(plan with
        {
            Problems = [.. plan.Problems, .. problems, .. removal.Warnings, .. timing is null ? [] : TooTight(timing)],
            Nodes = planner.Nodes(),
            Moves = planner.Moves(),
            Hurt = planner.Hurt(),
            Timing = timing,
            Readiness = await readiness.AfterAsync(status, before, topology, predicted.Groups, cancellationToken),
            Notes = [.. predicted.Notes, .. notes],
        });
    }

    /// <summary>Late heartbeats of the history: each was borne, so the longest says what deadtime must bear.</summary>
    private async Task<IReadOnlyList<HeartbeatLateness>> LatenessAsync(LiveCluster cluster, CancellationToken cancellationToken)
    {
        var late = await events.PageAsync(cluster.Head.Id, cluster.Head.Name, new(Kind: EventKind.HeartbeatLate, Limit: EventStore.MaxPage), cancellationToken);
        return [.. late.Events
            .GroupBy(e => (e.Node, Peer: e.Data.GetValueOrDefault("peer") ?? ""))
            .Select(g => new HeartbeatLateness(g.Key.Node, g.Key.Peer, g.Max(e => double.TryParse(e.Data.GetValueOrDefault("intervalMs"), CultureInfo.InvariantCulture, out var ms) ? ms : 0), g.Count()))
            .OrderByDescending(l => l.LongestMs).Take(MostLateness)];
    }

    private static IEnumerable<ValidationProblem> TooTight(TimingReview timing) => timing.Lateness
        .Where(l => l.LongestMs >= timing.Proposed.DeadtimeMs)
        .Select(l => ValidationProblem.Of("/timing/deadtimeMs", "deadtime-below-lateness",
            $"{l.Node} once received no heartbeat from {l.Peer} for {l.LongestMs:0} ms while {l.Peer} was running. With a deadtime of {timing.Proposed.DeadtimeMs} ms it would have been declared dead.", "warning"));
}
