using System.Collections.Frozen;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Agents;

/// <summary>Takes agents' history in: stored once, then shown. What is not stored is not acknowledged, so the agent keeps it.</summary>
public sealed class AgentEvents(
    AgentDirectory agents, AgentConnections connections, EventWriter writer, LiveClusters live, Database database, PortalClock clock)
{
    private const int MaxParticulars = 32;
    private const int MaxText = 2_000;

    private static readonly FrozenSet<string> OfProbes = FrozenSet.ToFrozenSet(
        [EventKind.ClientGapStarted, EventKind.ClientGapEnded, EventKind.AgentStarted, EventKind.AgentStopped, EventKind.EventsLost], StringComparer.Ordinal);

    /// <summary>Answers the highest sequence of that agent which is stored durably.</summary>
    public async Task<long> StoreAsync(AgentRecord agent, IReadOnlyList<NodeEvent> history)
    {
        if (live.Find(agent.ClusterId) is not { } cluster || history.Count == 0 || database.Away)
            return agents.LastSequence(agent.Id);

        // What cannot be kept as it is (a probe that speaks for a node, endless text) is acknowledged and left out.
        var fit = history.Where(e => IsFit(agent, e)).Select(e => cluster.Redactor.Clean(e)).ToList();

        // A report shows how far the node's clock is off. Events can overtake the first one of a connection, and are then sent again.
        var heard = connections.Of(agent.ClusterId, agent.Node)?.Latest.Heard;
        if (heard is null && fit.Exists(AlertingEvents.IsInDoubt))
            return agents.LastSequence(agent.Id);
        var behind = heard is null ? TimeSpan.Zero : heard.ArrivedAt - heard.Report.At;
        fit = fit.ConvertAll(e => e.Kind switch
        {
            EventKind.GroupStarted => ProbeWitness.Note(e, cluster.Probes, behind),
            EventKind.ClientGapEnded when !e.Data.ContainsKey(FactEvent.Clock) => Dated(e, behind),
            _ => e,
        });
        var batch = new EventBatch(agent.ClusterId, cluster.Head.Name, agent.Id, agent.Node, fit);
        if (await writer.WriteAsync(batch with { IsAlert = e => AlertingEvents.IsDue(e, behind, agent.EnrolledAt) }))
            agents.Stored(agent.Id, history.Max(e => e.Sequence));
        return agents.LastSequence(agent.Id);
    }

    /// <summary>A gap that a probe stored before its upgrade to 0.7.0 has only the wall clock.</summary>
    private NodeEvent Dated(NodeEvent gap, TimeSpan behind)
    {
        var ended = clock.Now.At(Microseconds.Since1970(gap.At) + (long)behind.TotalMicroseconds);
        var data = new Dictionary<string, string>(gap.Data, StringComparer.Ordinal) { [FactEvent.Clock] = ended.ToString() };
        return gap with { Data = data };
    }

    private static bool IsFit(AgentRecord agent, NodeEvent e) =>
        (!agent.IsProbe || OfProbes.Contains(e.Kind))
        && e.Kind.Length is > 0 and <= 64
        && e.Data.Count <= MaxParticulars
        && e.Data.All(d => d.Key.Length <= 64 && d.Value is { Length: <= MaxText } && !d.Value.Contains('\0', StringComparison.Ordinal) && !d.Key.Contains('\0', StringComparison.Ordinal));
}
