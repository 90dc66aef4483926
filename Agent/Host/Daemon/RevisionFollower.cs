using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Peers.Revisions;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Stores revisions and keys from the portal or from other nodes, and applies them, one revision at a time.</summary>
/// <param name="applied">Passes each topology on to the parts outside the loop, after the loop and the director have it.</param>
internal sealed partial class RevisionFollower(
    AgentMemory memory, LoopLifecycle loop, LeftOverPrograms leftOvers, Director director, Worker disk, Observer observer,
    Action<ClusterTopology> applied, ILogger log) : IRevisionReceiver
{
    private readonly Lock _lock = new();
    private AgentHandover? _handover;
    private bool _givenUp;
    private bool _ending;
    private int _taking;

    /// <summary>Applies what is on disk, if there is anything.</summary>
    public void Start(AgentHandover? handover)
    {
        lock (_lock)
        {
            _handover = handover;
            if (handover is not null)
                memory.CatchUp(handover.Stored?.Summary, handover.Stored?.Core); // the other one went on writing while this one started
            Follow();
        }
    }

    public void ApplyRevision(RevisionEnvelope revision) => Apply(revision, sender: null);

    private void Apply(RevisionEnvelope revision, string? sender)
    {
        lock (_lock)
        {
            if (_givenUp)
                return;
            if (sender is null ? memory.Accept(revision) : memory.Accept(revision, sender))
                Follow();
            else if (memory.Confirm(revision))
                OfferRevision();
        }
    }

    public void ApplyKeys(KeyRing keys)
    {
        if (!memory.Accept(keys))
            return;
        loop.Current?.Post(keys, memory.RetiredKeys);
        OfferRevision();
    }

    // One at a time: members send it again and again, and a disk may hang.
    public void TakeFromMember(ReadOnlyMemory<byte> parcel, string sender)
    {
        if (Interlocked.Exchange(ref _taking, 1) != 0)
            return;
        disk.Post(() =>
        {
            if (memory.Keys is { } keys && ParcelPacking.Unpack(parcel.Span, keys) is { } revision)
                Apply(revision, sender);
            Volatile.Write(ref _taking, 0);
        });
    }

    /// <summary>Stores no revision until this thread calls <see cref="Unblock"/>. False: a write outlasted the wait.</summary>
    public bool TryBlock(TimeSpan longest) => _lock.TryEnter(longest);

    public void Unblock() => _lock.Exit();

    /// <summary>Leaves the state directory to the next process. Returns the number of the revision held; 0: none.</summary>
    public long GiveUp()
    {
        lock (_lock)
        {
            disk.Dispose(); // nothing is written here any more
            _givenUp = true;
            return memory.Revision?.Number ?? 0;
        }
    }

    /// <summary>For a shutdown. Once this is false the loop runs, or it never will.</summary>
    public bool ClearsLeftOvers()
    {
        lock (_lock)
        {
            if (loop.Current is null && !leftOvers.Busy)
                Follow(); // they may have been cleared this very moment
            _ending = loop.Current is null && !leftOvers.Busy;
            return loop.Current is null && !_ending;
        }
    }

    public void Resume()
    {
        lock (_lock)
            Follow();
    }

    // Called at the start and with each newer revision, one at a time.
    private void Follow()
    {
        if (_ending || memory is not { Topology: { } topology, Revision: { } revision })
            return;
        if (observer.Holds(topology, succeeds: _handover?.Node is not null))
        {
            applied(topology);
            return;
        }

        if (!loop.Follow(topology, revision))
            Join(topology, revision);
        director.Follow(topology);
        OfferRevision();
        applied(topology);
    }

    private void Join(ClusterTopology topology, RevisionEnvelope revision)
    {
        var isNamed = topology.Nodes.Any(n => n.Name == memory.Identity.Node);
        var started = _handover?.Node?.Groups.Where(g => g.State is GroupState.Started).ToList() ?? [];
        // A removed node gets no loop that could stop its groups.
        if (!isNamed && started.Count > 0)
        {
            LogNotResumed(revision.Number);
            (_handover, started) = (null, []);
        }

        // Known before the topology: a table that counts as passive for a moment would lose connections.
        foreach (var group in started)
            director.Directing(group.Group, running: true);
        if (_handover?.Node is null && observer.Adoption is null)
            director.WarmUp(topology);
        // A predecessor that gave up its place left everything running on purpose.
        var settled = _handover?.Node is not null || leftOvers.Settled(observer.Adoption?.Partial(topology) ?? topology, again: Resume);
        if (!isNamed)
            LogNotNamed(memory.Identity.Node, revision.Number);
        else if (settled)
            loop.Begin(topology, revision, _handover?.Node, leftOvers, observer.Adoption);
    }

    // Packed here: it takes milliseconds that the loop does not have.
    private void OfferRevision()
    {
        if (loop.Current is { } current && memory is { Revision: { } revision, Keys: { } keys }
            && (revision.OnTrial ? ParcelPacking.Kept(revision) : ParcelPacking.Pack(revision, keys)) is { } parcel)
        {
            current.Post(parcel with { IsStandalone = memory.IsStandalone });
        }
    }

    [LoggerMessage(LogLevel.Warning, "{Node} is not a node in revision {Revision}; it stays out of the cluster until it is added")]
    private partial void LogNotNamed(string node, long revision);

    [LoggerMessage(LogLevel.Warning, "the running groups cannot be resumed under revision {Revision}; starting as after a crash")]
    private partial void LogNotResumed(long revision);
}
