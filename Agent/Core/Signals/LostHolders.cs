using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Signals;

/// <summary>
/// Speaks for a lost peer, which cannot tell when it ceased to hold its groups: between its last heartbeat and the end of its lease or
/// the takeover. For the loop's thread.
/// </summary>
internal sealed class LostHolders(SignalLog log)
{
    private readonly Dictionary<(string Node, string Group), Told> _told = [];
    private (NodeReport Report, Instant At)? _previous;

    /// <param name="report">The core's, as of now.</param>
    public void Follow(NodeReport report, ClusterTopology topology, Instant now)
    {
        foreach (var peer in report.Peers)
        {
            if (peer.LastWord is { } word)
                TellLosses(peer, word, report, topology, now);
            else if (_told.Count > 0)
                TellReturn(peer, report);
            ConfirmFormerLife(peer, topology.Timing);
        }

        _previous = (report, now);
        log.Settle(now);
    }

    private static SignalKey KeyOf(string node, string group) => new(Signal.Holds, node, Subjects.Group(group));

    /// <summary>Its VIP filter closes with its lease, whatever becomes of its agent.</summary>
    private static bool EndsWithLease(Group group, string node, ClusterTopology topology) =>
        topology.Quorum is { Policy: not (QuorumPolicy.TwoNode or QuorumPolicy.Ping), NoQuorum: NoQuorumPolicy.Stop }
        && group.Resources.Any(resource => resource is IpResource) && group.Unmanaged != true
        && !topology.Nodes.Any(one => one.Name == node && one.Maintenance);

    /// <summary>The other members' grants may be newer than this node's, by less than a deadtime.</summary>
    private static bool IsLeaseOver(MembershipReport members, string node, TimeSpan silence, Timing timing) =>
        members is { ViewInstalled: true, Quorate: true } && !members.ViewMembers.Contains(node, StringComparer.Ordinal)
        && !members.PromisesMs.ContainsKey(node) && silence.TotalMilliseconds > 2 * timing.DeadtimeMs;

    private void TellLosses(PeerReport peer, LastWord word, NodeReport report, ClusterTopology topology, Instant now)
    {
        var aliveAt = new Instant(word.AliveAtTicks);
        var isLeaseOver = IsLeaseOver(report.Membership, peer.Node, now - aliveAt, topology.Timing);
        foreach (var name in word.Groups.Where(group => !_told.ContainsKey((peer.Node, group))))
        {
            if (topology.Groups.FirstOrDefault(one => one.Name == name) is not { } group)
                continue;
            var here = report.Groups.FirstOrDefault(one => one.Group == name);
            var isCertain = EndsWithLease(group, peer.Node, topology) && (isLeaseOver || IsStarting(here, group));
            var isTakenOver = !group.OnEveryMember && here is ({ State: GroupState.Started } or { RunningPeer: not null });
            if (!isCertain && !isTakenOver)
                continue;
            log.Witness(KeyOf(peer.Node, name), SignalValue.Good, SignalValue.Bad, aliveAt, now);
            _told[(peer.Node, name)] = new(peer.Life, now, isCertain);
        }
    }

    private static bool IsStarting(GroupReport? here, Group group) =>
        !group.OnEveryMember && here is { State: GroupState.Starting or GroupState.Started };

    /// <summary>Half of a split pair may have kept its groups all along.</summary>
    private void TellReturn(PeerReport peer, NodeReport report)
    {
        foreach (var ((node, group), told) in _told.Where(one => one.Key.Node == peer.Node).ToList())
        {
            _told.Remove((node, group));
            var stillRuns = told.Life == peer.Life && report.Groups.Any(one => one.Group == group && one.RunningPeer == node);
            if (stillRuns && !told.IsCertain)
                log.Witness(KeyOf(node, group), SignalValue.Good, SignalValue.Good, told.At, told.At);
        }
    }

    /// <summary>An agent that crashes and is back within a deadtime is never lost. Its own confirmation may be a minute old.</summary>
    private void ConfirmFormerLife(PeerReport peer, Timing timing)
    {
        if (_previous is not var (before, at) || before.Peers.FirstOrDefault(one => one.Node == peer.Node) is not { Up: true } former)
            return;
        if (former.Life == peer.Life)
            return;
        var aliveAt = at - TimeSpan.FromMilliseconds((former.LastHeardMs ?? 0) + (timing.KeepaliveMs / 2.0));
        foreach (var group in before.Groups.Where(one => one.RunningPeer == peer.Node))
            log.Witness(KeyOf(peer.Node, group.Group), SignalValue.Good, SignalValue.Good, aliveAt, aliveAt);
    }

    private sealed record Told(ulong Life, Instant At, bool IsCertain);
}
