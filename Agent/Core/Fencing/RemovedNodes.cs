using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>
/// Removing a node from the topology stops nothing on a node whose agent is hung or dead. So what it last reported as running counts
/// until it reports the stop, is confirmed off, or the same resources have started elsewhere. The records are kept on disk.
/// </summary>
internal sealed class RemovedNodes
{
    private readonly ClusterConfig _cluster;
    private readonly PeerTable _peers;
    private readonly Electorate _quorum;
    private readonly SortedDictionary<int, RemovedNode> _records = [];
    private ClusterTopology? _accounted;

    public RemovedNodes(ClusterConfig cluster, PeerTable peers, Electorate quorum, StatePersisted? onDisk, ClusterTopology topology)
    {
        (_cluster, _peers, _quorum) = (cluster, peers, quorum);
        Stored = onDisk?.Removed ?? [];
        Nodes = onDisk?.Nodes is [_, ..] stored ? stored : NamesIn(topology);
        foreach (var record in Stored)
        {
            if (cluster.Roster.IndexOf(record.Node) is >= 0 and var other)
                _records[other] = record;
        }
    }

    /// <summary>Those that may run something; as last written, or being written.</summary>
    public IReadOnlyList<RemovedNode> Stored { get; private set; }

    /// <summary>The topology's nodes as of <see cref="Stored"/>, and written with it.</summary>
    public IReadOnlyList<string> Nodes { get; private set; }

    public bool MayRun(int other, Group group) =>
        _records.TryGetValue(other, out var record) && KeysOf(group.Resources).Any(record.Resources.Contains);

    /// <summary>Called before the new topology is set.</summary>
    public void ApplyRevision(ClusterTopology next)
    {
        foreach (var gone in _cluster.Topology.Nodes.ExceptBy(next.Nodes.Select(kept => kept.Name), n => n.Name, StringComparer.Ordinal))
        {
            if (_cluster.Roster.IndexOf(gone.Name) is not (>= 0 and var other) || other == _cluster.Self)
                continue;
            var peer = _peers[other];
            var possible = KeysOf(_cluster.Topology.Groups
                .Where(group => !group.Disabled && Candidacy.IsCandidate(_cluster.Topology, group, gone.Name))
                .SelectMany(g => g.Resources));
            var keys = peer.Last is { } last ? Reported(last, possible)
                : peer.Stored is { ShutDown: true } or { Fenced: true } ? []
                : possible;
            _records[other] = new RemovedNode(gone.Name, peer.Incarnation, peer.Last?.Sequence ?? 0, [.. keys.Distinct()]);
        }
    }

    /// <summary>
    /// A removed node keeps sending while it stops its groups. Nobody echoes it any more, so only the incarnation that was known to be
    /// live counts. True: what it may run has changed.
    /// </summary>
    public bool Receive(Heartbeat packet)
    {
        if (!_records.TryGetValue(packet.Sender, out var record)
            || packet.Incarnation != record.Incarnation || packet.Sequence <= record.Sequence)
            return false;
        List<uint> keys = [.. Reported(packet, record.Resources).Distinct()];
        var changed = !keys.SequenceEqual(record.Resources);
        _records[packet.Sender] = record with { Sequence = packet.Sequence, Resources = changed ? keys : record.Resources };
        return changed;
    }

    /// <summary>True when <see cref="Stored"/> has changed and must be written.</summary>
    public bool Update(Fencer fencer, LocalGroups local)
    {
        var nodesChanged = AccountForNodes();
        if (_records.Count == 0)
            return nodesChanged;
        HashSet<uint>? started = null;
        foreach (var (other, record) in _records.ToList())
        {
            if (_cluster.Declared(other) is not null || fencer.IsOff(other))
                _records.Remove(other);
            else if (record.Resources.Count > 0 && record.Resources.Any((started ??= Started(local)).Contains))
                _records[other] = record with { Resources = [.. record.Resources.Except(started)] };
        }

        List<RemovedNode> open = [.. _records.Values.Where(record => record.Resources.Count > 0)];
        if (open.Select(r => (r.Node, r.Resources)).SequenceEqual(Stored.Select(r => (r.Node, r.Resources))))
            return nodesChanged;
        Stored = open;
        return true;
    }

    private IEnumerable<uint> KeysOf(IEnumerable<Resource> resources) => ResourceKeys.Of(resources, _quorum.AlwaysNeedsFencing);

    private IEnumerable<uint> Reported(Heartbeat packet, IEnumerable<uint> unknown) =>
        ResourceKeys.Reported(packet, _cluster.History, _quorum.AlwaysNeedsFencing, unknown);

    private static List<string> NamesIn(ClusterTopology topology) => [.. topology.Nodes.Select(n => n.Name)];

    /// <summary>An agent that died between storing a revision and storing its records no longer knows what a removed node ran.</summary>
    private bool AccountForNodes()
    {
        if (ReferenceEquals(_accounted, _cluster.Topology))
            return false;
        var (before, now) = (Nodes, NamesIn(_accounted = _cluster.Topology));
        foreach (var name in before.Except(now, StringComparer.Ordinal))
        {
            _cluster.Learn(name);
            var any = KeysOf(_cluster.Topology.Groups.Where(group => !group.Disabled).SelectMany(group => group.Resources));
            if (_cluster.Roster.IndexOf(name) is >= 0 and var other && other != _cluster.Self)
                _records.TryAdd(other, new RemovedNode(name, 0, 0, [.. any.Distinct()]));
        }

        Nodes = now;
        return !before.SequenceEqual(now, StringComparer.Ordinal);
    }

    /// <summary>Whichever coordinator ordered these starts had its proof.</summary>
    private HashSet<uint> Started(LocalGroups local)
    {
        List<Resource> started = [.. local.All.Where(group => group.State == GroupState.Started).SelectMany(group => group.Resources)];
        foreach (var other in _peers.Up)
        {
            if (_cluster.Declared(other) is not null)
            {
                started.AddRange(_peers[other].Last!.Groups.Where(report => report.State == GroupState.Started)
                    .SelectMany(report => _cluster.History.ResourcesOf(report) ?? []));
            }
        }

        return [.. KeysOf(started)];
    }
}
