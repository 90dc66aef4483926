using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>
/// A DRBD resource with protocol C and resource-and-stonith, and a client that writes whenever it can. The copies run in the kernels,
/// whatever the agents do. Each end notices a lost link in its own time.
/// </summary>
internal sealed partial class SimulatedDrbd
{
    /// <summary>Earlier generations that a disk remembers.</summary>
    private const int Remembered = 2;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestNotice = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestResync = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPromotion = TimeSpan.FromSeconds(3);

    private readonly Cluster _cluster;
    private readonly ReplicatedDisk _disk;
    private readonly List<Copy> _copies;
    private long _steps;
    private long _writes;

    public SimulatedDrbd(Cluster cluster, ReplicatedDisk disk)
    {
        (_cluster, _disk) = (cluster, disk);
        _copies = [.. disk.Nodes.Select(node => new Copy(cluster[node]))];
        foreach (var copy in _copies)
            copy.Peers.AddRange(_copies.Where(other => other != copy).Select(other => new Peer(other)));
        cluster.Scheduler.After(Step, Advance);
    }

    private enum PeerDisk
    {
        Unknown,
        Outdated,
        Syncing,
        UpToDate,
    }

    /// <value>The number of the last acknowledged write that the operator has not given up.</value>
    public long Acknowledged { get; private set; }

    /// <value>Promotions of a copy that could not reach all its peers.</value>
    public int PromotionsAlone { get; private set; }

    /// <value>Nodes whose replication link is cut.</value>
    public HashSet<string> Unplugged { get; } = new(StringComparer.Ordinal);

    /// <value>It loses power after the first write of its next generation, before its agent has seen that generation.</value>
    public Machine? Doomed { get; set; }

    public TimeSpan SinceLastWrite => new(_cluster.Scheduler.Now - LastWrite);

    private long LastWrite { get; set; }

    public DiskState DiskOf(Machine machine) => Of(machine) is { Up: true } copy ? copy.Disk : DiskState.Unusable;

    /// <summary>As DRBD's OCF agent does by default.</summary>
    public int? ScoreOf(Machine machine) => Of(machine) is not { Up: true, Disk: DiskState.UpToDate } copy ? null
        : IsPrimary(copy) || copy.Peers.TrueForAll(peer => peer.Disk != PeerDisk.Unknown) ? 10_000 : 1_000;

    /// <summary>A copy that is taken down beside a connected primary marks itself outdated, and no handler is called.</summary>
    public void Stop(Machine machine)
    {
        if (Of(machine) is not { Up: true } copy)
            return;
        foreach (var peer in copy.Peers.Where(peer => peer.IsConnected && IsPrimary(peer.Copy) && Reaches(copy, peer.Copy)))
            (copy.Disk, peer.Copy.PeerOf(copy).Disk) = (DiskState.Unusable, PeerDisk.Outdated);
        TakeDown(copy);
    }

    /// <param name="done">With null if it may become primary now.</param>
    public void Promote(AgentProcess process, Action<Sentence?> done)
    {
        var until = _cluster.Scheduler.Now + LongestPromotion.Ticks;
        Try();

        void Try()
        {
            if (Of(process.Machine) is not { Up: true, Disk: not DiskState.Unusable } copy || _cluster.Scheduler.Now > until)
            {
                done(Sentence.Verbatim("DRBD refuses the promotion"));
            }
            else if (process.Replica is { Record: var record } status
                && (record.Match(StateOf(copy)) != DataMatch.Held || record.Data?.Lost == true || status.MayBeSuperseded))
            {
                _cluster.Scheduler.After(Step, () => process.Work(Try)); // the agent's last look at the disk
            }
            else if (!HasFencedPeers(copy) || (copy.Disk != DiskState.UpToDate && copy.Peers.TrueForAll(peer => peer.IsConnected)))
            {
                _cluster.Scheduler.After(Step, () => process.Work(Try));
            }
            else
            {
                if (LacksWrites(copy))
                    throw InvariantException.Split($"{copy.Machine.Name} is promoted with {copy.Writes} of {Acknowledged} writes");
                PromotionsAlone += copy.Peers.Exists(peer => !peer.IsConnected) ? 1 : 0;
                copy.Disk = DiskState.UpToDate;
                done(null);
            }
        }
    }

    private static void TakeDown(Copy copy)
    {
        (copy.Up, copy.HandlerSince) = (false, null);
        copy.Disk = copy.Disk == DiskState.UpToDate ? DiskState.Consistent : copy.Disk;
        foreach (var peer in copy.Peers)
        {
            peer.Disk = PeerDisk.Unknown;
            peer.Copy.PeerOf(copy).Broken = true;
        }
    }

    private Copy? Of(Machine machine) => _copies.Find(copy => copy.Machine == machine);

    private bool IsPrimary(Copy copy) => copy.Up && copy.Machine.Kernel.Services.Contains("primary " + _disk.Resource.Name);

    private bool Reaches(Copy a, Copy b) => a.Up && b.Up && !Unplugged.Contains(a.Machine.Name) && !Unplugged.Contains(b.Machine.Name)
        && _cluster.Network.Open(a.Machine.Index, b.Machine.Index) && _cluster.Network.Open(b.Machine.Index, a.Machine.Index);

    private void Advance()
    {
        foreach (var copy in _copies)
        {
            if (copy.Up && (copy.Kernel != copy.Machine.Kernel || !copy.Machine.Kernel.Services.Contains(_disk.Resource.Identity)))
                TakeDown(copy);
            (copy.Up, copy.Kernel) = (copy.Machine.Kernel.Services.Contains(_disk.Resource.Identity), copy.Machine.Kernel);
        }

        foreach (var copy in _copies.Where(copy => copy.Up))
            copy.Peers.ForEach(peer => FollowLink(copy, peer));
        foreach (var primary in _copies.Where(copy => IsPrimary(copy) && HasFencedPeers(copy)))
            Write(primary);
        foreach (var copy in _copies)
            Report(copy);
        if (_steps % 10 == 0)
            AnswerLoss();
        _steps++;
        _cluster.Scheduler.After(Step, Advance);
    }

    private void FollowLink(Copy copy, Peer peer)
    {
        var (now, back) = (_cluster.Scheduler.Now, peer.Copy.PeerOf(copy));
        peer.Broken |= !Reaches(copy, peer.Copy);
        if (peer is { IsConnected: true, Broken: true })
        {
            peer.NoticesAt ??= now + _cluster.HostRandom.Between(Step, LongestNotice).Ticks;
            if (now >= peer.NoticesAt)
                peer.Disk = peer.Copy.Disk == DiskState.Unusable && peer.Disk == PeerDisk.Syncing ? PeerDisk.Outdated : PeerDisk.Unknown;
        }
        else if (Reaches(copy, peer.Copy) && !peer.IsConnected && !back.IsConnected)
        {
            Connect(copy, peer, back);
        }
        else if (peer.IsConnected && !back.Broken)
        {
            Synchronise(copy, peer);
        }
    }

    /// <summary>DRBD compares the data generations, and overwrites the older copy.</summary>
    private void Connect(Copy copy, Peer peer, Peer back)
    {
        var syncedAt = _cluster.Scheduler.Now + _cluster.HostRandom.Between(Step, LongestResync).Ticks;
        foreach (var (own, end) in new[] { (copy, peer), (peer.Copy, back) })
        {
            (end.Disk, end.Broken, end.NoticesAt, end.SyncedAt, own.HandlerSince) = (PeerDisk.Syncing, false, null, syncedAt, null);
            if (own.Content.IsBehind(end.Copy.Content) && !IsPrimary(own))
                BecomeTarget(own);
        }
    }

    private static void BecomeTarget(Copy copy) => (copy.Disk, copy.Content) = (DiskState.Unusable, copy.Content with { IsWhole = false });

    /// <summary>No copy becomes up to date while it cannot reach the primary.</summary>
    private void Synchronise(Copy copy, Peer peer)
    {
        var isStable = _copies.TrueForAll(other => other == peer.Copy || !IsPrimary(other) || other.PeerOf(peer.Copy).IsWorking);
        var isSource = copy.Content.IsWhole && !IsPrimary(peer.Copy) && (IsPrimary(copy) || !copy.Content.IsBehind(peer.Copy.Content));
        if (isSource && isStable && _cluster.Scheduler.Now >= peer.SyncedAt)
        {
            (copy.Disk, peer.Copy.Disk, peer.Copy.Content) = (DiskState.UpToDate, DiskState.UpToDate, copy.Content);
            (peer.Shared, peer.Copy.PeerOf(copy).Shared) = (copy.Content.Generation, copy.Content.Generation);
        }

        var isCurrent = peer.Copy.Disk == DiskState.UpToDate && (copy.Content == peer.Copy.Content || !(isSource || IsPrimary(copy)));
        peer.Disk = isCurrent ? PeerDisk.UpToDate : PeerDisk.Syncing;
    }

    /// <summary>The fence-peer handler.</summary>
    private bool HasFencedPeers(Copy copy)
    {
        var lost = copy.Peers.FindAll(peer => peer.Disk == PeerDisk.Unknown);
        if (lost.Count == 0)
            return true;
        if (copy.HandlerSince is null || copy.HandlerFor != lost.Count)
            (copy.HandlerSince, copy.HandlerFor) = (copy.Machine.Now, lost.Count);
        if (copy.Machine.Agent is not { Paused: false } agent)
            return false;
        if (!(agent.Replica?.Granted >= copy.HandlerSince))
        {
            agent.Enqueue(Observation(copy, asksToWrite: true));
            return false;
        }

        lost.ForEach(peer => peer.Disk = PeerDisk.Outdated);
        copy.HandlerSince = null;
        return true;
    }

    private void Write(Copy primary)
    {
        if (primary.Peers.Exists(peer => peer is { Disk: PeerDisk.UpToDate, Broken: true }))
            return;
        if (LacksWrites(primary))
            throw InvariantException.Split($"{primary.Machine.Name} writes with {primary.Writes} of {Acknowledged} acknowledged writes");
        var generation = primary.Content.Generation;
        if (primary.Peers.Exists(p => p.Disk != PeerDisk.UpToDate && (p.Shared == generation || p.Copy.Content.Generation == generation)))
            BeginGeneration(primary);
        (Acknowledged, LastWrite, _acknowledgedIn, _givenUp) = (++_writes, _cluster.Scheduler.Now, primary.Content.Generation, false);
        primary.Content = primary.Content with { Writes = Acknowledged };
        foreach (var peer in primary.Peers.Where(peer => peer.IsConnected))
        {
            if (peer.Disk == PeerDisk.UpToDate)
                (peer.Copy.Content, peer.Shared, peer.Copy.PeerOf(primary).Shared) = (primary.Content, _acknowledgedIn, _acknowledgedIn);
            else if (!peer.Broken)
                BecomeTarget(peer.Copy);
        }

        if (primary.Machine == Doomed && generation != _acknowledgedIn)
        {
            Doomed = null;
            primary.Machine.PowerOff();
        }
    }

    private ReplicaObserved Observation(Copy copy, bool asksToWrite) =>
        new(_disk.Name, StateOf(copy), copy.Machine.Now, asksToWrite, UnixTime: (long)_cluster.Elapsed.TotalSeconds);

    private ReplicaState StateOf(Copy copy) => !copy.Up ? ReplicaState.Down : new(copy.Disk, IsPrimary(copy))
    {
        Lineage = copy.Content.Lineage,
        PeersUpToDate = copy.Peers.TrueForAll(peer => peer.Disk == PeerDisk.UpToDate),
        UpToDatePeers = [.. copy.Peers.Where(peer => peer.Disk == PeerDisk.UpToDate).Select(peer => peer.Copy.Machine.Name)],
    };

    private void Report(Copy copy)
    {
        if (_steps % 5 == 0 && copy.Machine.Agent is { Paused: false } agent)
            agent.Enqueue(Observation(copy, asksToWrite: false));
        var rating = (ScoreOf(copy.Machine), DiskOf(copy.Machine));
        if (rating != copy.Rating)
            copy.Machine.TellConditions();
        copy.Rating = rating;
    }

    private sealed class Copy(Machine machine)
    {
        public Machine Machine => machine;

        public Kernel? Kernel { get; set; }

        public bool Up { get; set; }

        public DiskState Disk { get; set; } = DiskState.Consistent;

        public Content Content { get; set; } = new(Writes: 0, Generation: 1, Earlier: [], IsWhole: true);

        public long Writes => Content.Writes;

        public List<Peer> Peers { get; } = [];

        public Instant? HandlerSince { get; set; }

        public int HandlerFor { get; set; }

        public (int? Score, DiskState Disk) Rating { get; set; }

        public Peer PeerOf(Copy other) => Peers.Find(peer => peer.Copy == other)!;
    }

    /// <summary>One end of a link.</summary>
    private sealed class Peer(Copy copy)
    {
        public Copy Copy => copy;

        public PeerDisk Disk { get; set; }

        /// <value>The connection is lost, whether or not this end knows.</value>
        public bool Broken { get; set; }

        public long? NoticesAt { get; set; }

        public long SyncedAt { get; set; }

        /// <value>The last generation that both ends had.</value>
        public ulong Shared { get; set; }

        public bool IsConnected => Disk is PeerDisk.Syncing or PeerDisk.UpToDate;

        public bool IsWorking => IsConnected && !Broken;
    }
}
