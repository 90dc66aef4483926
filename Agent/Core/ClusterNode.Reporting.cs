using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core;

/// <summary>The node's status for operators.</summary>
public sealed partial class ClusterNode
{
    /// <summary>Membership, peers, groups, placement and counters of a <see cref="NodeReport"/>; the driver fills in the rest.</summary>
    public NodeReport Report(Instant now) => new()
    {
        Node = _cluster.Name(_cluster.Self),
        Incarnation = _self.Incarnation.ToString("x16", System.Globalization.CultureInfo.InvariantCulture),
        Sequence = 0,
        At = default,
        AgentVersion = "",
        UptimeMs = (long)(now - _self.Started).TotalMilliseconds,
        WatchdogMs = Watchdog > TimeSpan.Zero ? (long)Watchdog.TotalMilliseconds : null,
        RevisionNumber = Revision,
        Membership = Membership(now),
        Peers = [.. OtherNodes().Select(other => Peer(other, now))],
        Groups = [.. _groups.Table.All.Select(group => WithRunningPeer(GroupStatus.Of(group, _self.Started, now)))],
        Conditions = [.. _groups.Yields.Marks],
        Placement = _coordinator.Report(_connectivity.Agreed, now),
        Warnings =
        [
            .. _groups.Probes.Warnings(now), .. GroupStatus.Warnings(_groups.Table), .. LongLeases.Warnings(_cluster, _peers, now),
            .. _dismissal.Warnings(), .. _formerNodes.Warnings(now), .. _records.Warnings(now),
        ],
        Counters = _counters.Copy(),
    };

    /// <summary>The declared VIPs that live peers report as starting or started.</summary>
    public IReadOnlyList<IpResource> VipsOfPeers()
    {
        var vips = new List<IpResource>();
        foreach (var other in _peers.Up)
        {
            var last = _peers[other].Last!;
            foreach (var report in last.Groups)
            {
                // The hash does not tell non-exclusive resources apart.
                if (report.State is GroupState.Starting or GroupState.Started && _cluster.Group(report.Group) is { } group
                    && !HasGaps(report, group))
                    vips.AddRange(group.Resources.Take(GroupHash.Covered(report.Hash, group.Resources)).OfType<IpResource>()
                        .Where(vip => vip.Exclusive || last.Revision >= Revision));
            }
        }

        return vips;

        // The hash then includes inserted VIPs that have not started.
        static bool HasGaps(GroupEntry report, Group group) => report.Proven != 0 && GroupHash.Covered(report.Proven, group.Resources) == 0;
    }

    /// <summary>
    /// Logs at once for an installed view, and otherwise after two keepalives: nodes notice a failure one after the other, so partitions
    /// differ briefly.
    /// </summary>
    private void LogPartition()
    {
        if (_connectivity.Agree())
            _logPartitionAt = _step.Now + (_cluster.Keepalive * 2);
        var partition = _connectivity.Agreed;
        if (partition == _loggedPartition || (_step.Now < _logPartitionAt && !(_views.Installed && _views.Accepted.Members == partition)))
            return;
        _loggedPartition = partition;
        var (quorate, rule) = (_quorum.Quorate(partition), _quorum.Deciding(partition));
        _step.Emit(EventKind.PartitionChanged, quorate ? EventSeverity.Info : EventSeverity.Warning,
            ("members", _cluster.Names(partition)),
            ("votes", EventField.Number(rule.Votes(partition))),
            ("needed", EventField.Number(rule.Needed)),
            ("quorate", quorate ? "true" : "false"));
        if (quorate != _quorate)
            _step.Emit(quorate ? EventKind.QuorumGained : EventKind.QuorumLost, quorate ? EventSeverity.Info : EventSeverity.Error);
        _quorate = quorate;
    }

    private MembershipReport Membership(Instant now)
    {
        var partition = _connectivity.Agreed;
        var (accepted, rule) = (_views.Accepted, _quorum.Deciding(partition));
        var grants = new SortedDictionary<string, double>(StringComparer.Ordinal);
        foreach (var other in _cluster.Known.Without(_cluster.Self) - accepted.Members)
        {
            if (_grants.GrantedUntil(other) > now)
                grants[_cluster.Name(other)] = (_grants.GrantedUntil(other) - now).TotalMilliseconds;
        }

        var installed = _views.Installed;
        return new MembershipReport
        {
            Partition = Roster.Names(partition),
            Votes = rule.Votes(partition),
            VotesNeeded = rule.Needed,
            VotesTotal = rule.Total,
            Quorate = _quorum.Quorate(partition) && !Withdrawn,
            Coordinator = installed ? _cluster.Name(accepted.Id.Proposer)
                : _quorum.Quorate(partition) ? null
                : _cluster.Name(_cluster.Best(partition)),
            ViewTerm = (long)accepted.Id.Term,
            ViewMembers = Roster.Names(accepted.Members),
            ViewInstalled = installed,
            MayRun = _hadLease && LeaseEnd > now,
            LeaseRemainingMs = _hadLease && LeaseEnd > now ? (LeaseEnd - now).TotalMilliseconds : 0,
            PromisesMs = grants,
            Removed = _removed.Stored is [_, ..] removed ? [.. removed.Select(record => record.Node)] : null,
            Standby = _self.Standby,
            StandbyResource = _self.StandbyCause?.Name,
            Maintenance = _cluster.Declared(_cluster.Self)?.Maintenance ?? false,
        };
    }

    private List<int> OtherNodes()
    {
        var others = new List<int>();
        foreach (var other in _cluster.Nodes.Without(_cluster.Self))
            others.Add(other);
        return others;
    }

    private GroupReport WithRunningPeer(GroupReport report)
    {
        foreach (var other in _peers.Up)
        {
            if (other != _cluster.Self && _peers[other].ReportOf(report.Group) is { State: GroupState.Started })
                return report with { RunningPeer = _cluster.Name(other) };
        }

        return report;
    }

    private PeerReport Peer(int other, Instant now)
    {
        var peer = _peers[other];
        var paths = new List<PathReport>();
        for (var i = 0; i < _cluster.PathCount; i++)
            paths.Add(Path(peer, i, now, Uses(other, i) && Uses(_cluster.Self, i)));
        return new PeerReport
        {
            Node = _cluster.Name(other),
            Up = _peers.Up.Contains(other),
            LastHeardMs = peer.Last is null ? null : (now - peer.ReceivedAt).TotalMilliseconds,
            Missed = peer.MissedInAll,
            Life = peer.Incarnation,
            LastWord = _peers.Up.Contains(other) ? null : LastWordOf(peer),
            ConfirmationWaitMs = ConfirmationWaitMs(other, now),
            Paths = paths,
        };
    }

    /// <summary>In whole seconds, so that not every report counts as a change.</summary>
    private long? ConfirmationWaitMs(int other, Instant now)
    {
        var stoppedAt = _peers.Up.Contains(other) ? now : _confirmations.StoppedAt(other, now);
        return stoppedAt > now ? (long)Math.Ceiling((stoppedAt - now).TotalSeconds) * 1_000 : null;
    }

    private LastWord? LastWordOf(Peer peer)
    {
        if (peer.Last is not { } last || peer.EchoedSentAt == Instant.Past)
            return null;
        var running = last.Groups.Where(group => group.State == GroupState.Started).Select(group => group.Group);
        return new(peer.AliveAt(_cluster.Keepalive).Ticks, [.. running]);
    }

    private bool Uses(int node, int path) =>
        _cluster.Declared(node) is not { } declared || LocalInterfaces.Uses(declared, _cluster.Topology.Paths[path]);

    /// <param name="isShared">False: a revision has taken one of the two nodes off the path, so its silence is no fault.</param>
    private PathReport Path(Peer peer, int path, Instant now, bool isShared)
    {
        var receivedAt = peer.Paths.ReceivedAt(path);
        var fresh = receivedAt is { } at && at + _cluster.Deadtime > now;
        return new PathReport
        {
            Path = _cluster.Topology.Paths[path].Name,
            State = receivedAt is null || !(fresh || isShared) ? PathState.Unknown
                : !fresh ? PathState.Down
                : (peer.Paths.ReceivedByPeer & (1 << path)) != 0 ? PathState.Up : PathState.ReceiveOnly,
            LastHeardMs = receivedAt is { } received ? (now - received).TotalMilliseconds : null,
            RoundTripMs = fresh ? peer.Paths.RoundTrip(path)?.TotalMilliseconds : null,
            JitterMs = fresh ? peer.Paths.Jitter(path)?.TotalMilliseconds : null,
            LossPercent = fresh ? peer.Paths.LossPercent(path) : null,
            Received = peer.Paths.Received(path),
        };
    }
}
