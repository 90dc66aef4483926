using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>Decides what this node writes into a disk's record, from what DRBD shows here. See docs/dev/protocol.md.</summary>
internal sealed class LocalReplica(StepContext step, ClusterConfig cluster, PeerTable peers, ViewAgreement views, ReplicaRegister register)
{
    /// <summary>A waiting handler repeats its request twice a second.</summary>
    private static readonly TimeSpan RequestLifetime = TimeSpan.FromSeconds(5);

    private ReplicaObserved _latest = new("", ReplicaState.Down, Instant.Past, AsksToWrite: false);
    private Instant _askedAt = Instant.Past;
    private ReplicaStatus? _reported;

    public ReplicaRegister Register => register;

    private string Self => cluster.Name(cluster.Self);

    private ReplicaState State => _latest.State;

    /// <summary>A state that was read before the latest record arrived may predate the writes that the record is about.</summary>
    private bool IsFresh => _latest.At > register.ChangedAt;

    public void Observe(ReplicaObserved observed)
    {
        if (observed.At >= _latest.At)
            _latest = observed;
        if (observed.AsksToWrite)
            _askedAt = Instant.Max(_askedAt, observed.At);
    }

    public void Accept(ReplicatedDisk disk)
    {
        if (register.CanWrite && !IsPrimaryElsewhere(disk) && disk.Nodes.Contains(Self, StringComparer.Ordinal))
            Write(disk, [Self]);
    }

    public void Advance(ReplicatedDisk disk)
    {
        var writesAlone = !State.InSync && (State.Primary || step.Now < _askedAt + RequestLifetime);
        var obstacle = !register.CanWrite || register.Read().Term > views.Accepted.Id.Term ? ReplicaObstacle.NoMajority
            : writesAlone ? ExcludePeers(disk)
            : IncludeAll(disk);
        var granted = writesAlone && obstacle == ReplicaObstacle.None ? _askedAt : Instant.Past;
        var status = new ReplicaStatus(register.Read(), obstacle, granted);
        if (status != _reported)
            step.Effects.Add(_reported = status);
    }

    /// <summary>A secondary learns late that its link is down, so it ends no exclusion that another node has recorded.</summary>
    private ReplicaObstacle IncludeAll(ReplicatedDisk disk)
    {
        var record = register.Read();
        var mayWrite = State.Primary || record.Writer == Self || !cluster.Topology.Nodes.Any(n => n.Name == record.Writer)
            || !disk.Nodes.Any(record.Excludes);
        var hasRead = AreMembers(disk.Nodes) || (record.Current.Count > 0 && register.IsKnownToMajority);
        if (State.InSync && IsFresh && mayWrite && hasRead)
            Write(disk, register.HasOlderAgent ? [] : disk.Nodes);
        return IsPrimaryElsewhere(disk) ? ReplicaObstacle.PrimaryElsewhere : ReplicaObstacle.None;
    }

    private ReplicaObstacle ExcludePeers(ReplicatedDisk disk)
    {
        var record = register.Read();
        var isSource = State is { Primary: true, Local: DiskState.UpToDate };
        if (State.Local != DiskState.Unusable && record.Excludes(Self) && !(isSource && record.Writer == Self))
            return ReplicaObstacle.Stale;
        if (IsPrimaryElsewhere(disk))
            return ReplicaObstacle.PrimaryElsewhere;
        if (register.HasOlderAgent)
        {
            if (record.Current.Count > 1)
                Write(disk, []);
            return ReplicaObstacle.OlderAgent;
        }

        var current = disk.Nodes.Where(name => name == Self ? State.Local != DiskState.Unusable : IsCurrentPeer(name, record)).ToList();
        if (current.Count == 0 || !(State.Primary || IsVerified(record)))
            return ReplicaObstacle.Unverified;
        Write(disk, current, own: true);
        return register.IsCommitted ? ReplicaObstacle.None : ReplicaObstacle.Storing;
    }

    private bool IsCurrentPeer(string name, ReplicaRecord record) =>
        (State.PeersUpToDate || State.UpToDatePeers.Contains(name, StringComparer.Ordinal))
        && (!record.Excludes(name) || (State.Primary && IsFresh));

    /// <summary>Whether this secondary has every acknowledged write. Before the first record, only DRBD's own state can tell.</summary>
    private bool IsVerified(ReplicaRecord record) => State.Local != DiskState.Unusable && record.Current switch
    {
        [] => State.Local == DiskState.UpToDate,
        [_] => true,
        _ => register.IsKnownToMajority,
    };

    private bool AreMembers(IEnumerable<string> names) =>
        names.All(name => cluster.Roster.IndexOf(name) is >= 0 and var index && views.Accepted.Members.Contains(index));

    private bool IsPrimaryElsewhere(ReplicatedDisk disk)
    {
        foreach (var member in views.Accepted.Members.Without(cluster.Self))
        {
            var peer = peers[member];
            if (disk.RoleGroups.Any(group => peer.ReportOf(group)?.State is not (null or GroupState.Stopped or GroupState.Failed)))
                return true;
        }

        return false;
    }

    /// <summary>An unchanged record is written again in each view, so that nodes without one adopt it.</summary>
    /// <param name="own">Also if another node wrote the same: only the writer and the primary may end an exclusion.</param>
    private void Write(ReplicatedDisk disk, IReadOnlyList<string> current, bool own = false)
    {
        var before = register.Read();
        var unchanged = before.Lists(current);
        if (unchanged && register.IsOfThisView && (!own || before.Writer == Self))
            return;
        register.Write(current);
        var (group, resource) = (("group", disk.Group), ("resource", disk.Resource.Name));
        var stale = string.Join(", ", disk.Nodes.Where(register.Record.Excludes));
        if (!unchanged && stale.Length > 0)
            step.Emit(EventKind.ReplicaStale, EventSeverity.Warning, group, resource, ("nodes", stale));
        else if (!unchanged && disk.Nodes.Any(before.Excludes))
            step.Emit(EventKind.ReplicaInSync, EventSeverity.Info, group, resource);
    }
}
