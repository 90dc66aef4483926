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

    private ReplicaObserved _latest = new("", ReplicaState.Down, Instant.Past, AsksToWrite: false, UnixTime: 0);
    private Instant _askedAt = Instant.Past;
    private ReplicaStatus? _reported;
    private (ReplicaData? Data, Instant Since) _known = (null, step.Now);

    public ReplicaRegister Register => register;

    private string Self => cluster.Name(cluster.Self);

    private ReplicaState State => _latest.State;

    private long Time => Math.Clamp(_latest.UnixTime, 0, ReplicaData.LatestTime);

    /// <summary>A state that was read before the latest record arrived may predate the writes that the record is about.</summary>
    private bool IsFresh => _latest.At > register.ChangedAt;

    /// <summary>A state that was read before the record's data became known here may predate that data.</summary>
    private bool IsSurelyMissing(ReplicaRecord record) => record.Match(State) == DataMatch.Missing && _latest.At > _known.Since;

    /// <summary>No later record can lack this node's copy if its own record lists only that one.</summary>
    private bool IsReliable(ReplicaRecord record) =>
        register.HasReadLatest || (record == register.Record && record.Current is [var only] && only == Self);

    public void Observe(ReplicaObserved observed)
    {
        if (observed.At >= _latest.At)
            _latest = observed with { State = WithKnownDescent(observed.State) };
        if (observed.AsksToWrite)
            _askedAt = Instant.Max(_askedAt, observed.At);
    }

    public void Accept(ReplicatedDisk disk)
    {
        if (register.CanWrite && !IsPrimaryElsewhere(disk) && disk.Nodes.Contains(Self, StringComparer.Ordinal))
            Write(disk, [Self], new ReplicaData(OwnGenerations() ?? [], Time, Lost: false));
    }

    public void Advance(ReplicatedDisk disk)
    {
        if (register.Read().Data is var data && data != _known.Data)
            _known = (data, step.Now);
        var mayWrite = register.CanWrite && register.Read().Term <= views.Accepted.Id.Term;
        if (mayWrite)
            FollowData(disk);
        var writesAlone = !State.InSync && (State.Primary || step.Now < _askedAt + RequestLifetime);
        var obstacle = !mayWrite ? ReplicaObstacle.NoMajority : writesAlone ? ExcludePeers(disk) : IncludeAll(disk);
        var granted = writesAlone && obstacle == ReplicaObstacle.None ? _askedAt : Instant.Past;
        var record = register.Read();
        // A primary is stopped only on certain knowledge. A secondary can wait for the next reading.
        var lacksData = record.Match(State) == DataMatch.Missing
            && (!State.Primary || _reported?.LacksData == true || IsSurelyMissing(record));
        var status = new ReplicaStatus(record, obstacle, granted, lacksData)
        {
            MayBeSuperseded = mayWrite && !State.Primary && record.Current.Count > 0 && !IsReliable(record),
        };
        if (status != _reported)
            step.Effects.Add(_reported = status);
    }

    /// <summary>
    /// DRBD remembers only a few generations. A copy that was primary with the recorded data, and is still primary, has begun the
    /// later ones itself.
    /// </summary>
    private ReplicaState WithKnownDescent(ReplicaState next) =>
        State.Primary && next is { Primary: true, Local: DiskState.UpToDate, Lineage: { IsWhole: true } lineage }
        && register.Read() is { Data: { } data } record && record.Match(State) == DataMatch.Held && !lineage.Includes(data)
            ? next with { Lineage = lineage with { Earlier = [.. lineage.Earlier, .. data.Generations] } }
            : next;

    /// <summary>
    /// A listed copy without the data takes itself off the list. The last one cannot, so it marks the data as lost, and removes the mark
    /// if the data comes back. It also names generations that began too shortly before a crash to be recorded.
    /// </summary>
    private void FollowData(ReplicatedDisk disk)
    {
        var record = register.Read();
        if (!record.Current.Contains(Self, StringComparer.Ordinal) || !IsFresh || !IsReliable(record))
            return;
        var data = record.Data ?? ReplicaData.Unknown;
        if (record.Current.Count > 1)
        {
            // A primary leaves out its peers and its own failed disk by itself.
            if (IsSurelyMissing(record) && !State.Primary && !IsPrimaryElsewhere(disk))
                Write(disk, [.. record.Current.Where(name => name != Self)], record.Data);
        }
        else if (IsSurelyMissing(record))
        {
            var acceptedAsItIs = record.Data is { Generations: [] };
            // A provisional generation would come back with the stale copy's data, so it cannot end the loss.
            if (!data.Lost && !acceptedAsItIs)
                Write(disk, record.Current, new ReplicaData(data.Provisional ? [] : data.Generations, data.Since, Lost: true));
        }
        else if (record.Match(State) == DataMatch.Held && OwnGenerations() is { } own
            && (data.Lost || !own.SequenceEqual(data.Generations)))
        {
            Write(disk, record.Current, new ReplicaData(own, data.Since, Lost: false));
        }
    }

    /// <summary>A secondary learns late that its link is down, so it ends no exclusion that another node has recorded.</summary>
    private ReplicaObstacle IncludeAll(ReplicatedDisk disk)
    {
        var record = register.Read();
        var mayWrite = State.Primary || record.Writer == Self || !cluster.Topology.Nodes.Any(n => n.Name == record.Writer)
            || !disk.Nodes.Any(record.Excludes);
        var hasRead = (AreMembers(disk.Nodes) && (State.Primary || record.Current.Count == 0))
            || (record.Current.Count > 0 && IsReliable(record));
        if (State.InSync && IsFresh && mayWrite && hasRead && record.Match(State) == DataMatch.Held)
            Write(disk, register.HasPeerWithoutEntry ? [] : disk.Nodes, DataFor(disk, disk.Nodes, record));
        return IsPrimaryElsewhere(disk) ? ReplicaObstacle.PrimaryElsewhere : ReplicaObstacle.None;
    }

    private ReplicaObstacle ExcludePeers(ReplicatedDisk disk)
    {
        var record = register.Read();
        var isSource = State is { Primary: true, Local: DiskState.UpToDate };
        if (State.Local != DiskState.Unusable && record.Excludes(Self) && !(isSource && record.Writer == Self))
            return ReplicaObstacle.Stale;
        if (State.Local != DiskState.Unusable && record.Match(State) == DataMatch.Missing)
            return ReplicaObstacle.OtherData;
        if (IsPrimaryElsewhere(disk))
            return ReplicaObstacle.PrimaryElsewhere;
        if (register.HasPeerWithoutEntry)
        {
            if (record.Current.Count > 1)
                Write(disk, [], data: null);
            return ReplicaObstacle.PeerWithoutEntry;
        }

        var current = disk.Nodes.Where(name => name == Self ? State.Local != DiskState.Unusable : IsCurrentPeer(name, record)).ToList();
        if (current.Count == 0 || !(State.Primary || IsVerified(record)))
            return ReplicaObstacle.Unverified;
        Write(disk, current, DataFor(disk, current, record), own: true);
        return register.IsCommitted ? ReplicaObstacle.None : ReplicaObstacle.Storing;
    }

    /// <summary>Only a copy that has the recorded data may name its successor.</summary>
    private ReplicaData? DataFor(ReplicatedDisk disk, IReadOnlyList<string> current, ReplicaRecord record)
    {
        var (data, own) = (record.Data, record.Match(State) == DataMatch.Held ? OwnGenerations() : null);
        var isNew = own is not null && data?.Generations.SequenceEqual(own) != true;
        var begins = !disk.Nodes.Any(record.Excludes) && (isNew || current.Count < disk.Nodes.Count);
        var since = begins ? Time : data?.Since ?? 0;
        var mayBeShared = !isNew && (data?.Provisional == true || record.Current.Except(current, StringComparer.Ordinal).Any());
        var provisional = current.Count < disk.Nodes.Count && (_latest.AsksToWrite || mayBeShared);
        return (own is null ? data : new ReplicaData(own, since, Lost: false)) is { } next
            ? next with { Since = since, Provisional = provisional }
            : null;
    }

    private List<ulong>? OwnGenerations() =>
        State.Lineage is { IsWhole: true } lineage ? [.. lineage.Current.Take(ReplicaData.MostVolumes)] : null;

    private bool IsCurrentPeer(string name, ReplicaRecord record) =>
        (State.PeersUpToDate || State.UpToDatePeers.Contains(name, StringComparer.Ordinal))
        && (!record.Excludes(name) || (State.Primary && IsFresh));

    /// <summary>Whether this secondary has every acknowledged write. Before the first record, only DRBD's own state can tell.</summary>
    private bool IsVerified(ReplicaRecord record) => State.Local != DiskState.Unusable && record.Current switch
    {
        _ when record.Match(State) != DataMatch.Held => false,
        [] => State.Local == DiskState.UpToDate,
        _ => IsReliable(record),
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
    private void Write(ReplicatedDisk disk, IReadOnlyList<string> current, ReplicaData? data, bool own = false)
    {
        var before = register.Read();
        var unchanged = before.Lists(current);
        data = current.Count > 0 ? data : null;
        if (unchanged && data == before.Data && register.IsOfThisView && (!own || before.Writer == Self))
            return;
        register.Write(current, data);
        _known = (data, data == _known.Data ? _known.Since : step.Now);
        var (group, resource) = (("group", disk.Group), ("resource", disk.Resource.Name));
        var stale = string.Join(", ", disk.Nodes.Where(register.Record.Excludes));
        if (data?.Lost == true && before.Data?.Lost != true)
            step.Emit(EventKind.ReplicaLost, EventSeverity.Error, group, resource);
        else if (!unchanged && stale.Length > 0)
            step.Emit(EventKind.ReplicaStale, EventSeverity.Warning, group, resource, ("nodes", stale));
        else if (!unchanged && disk.Nodes.Any(before.Excludes))
            step.Emit(EventKind.ReplicaInSync, EventSeverity.Info, group, resource);
    }
}
