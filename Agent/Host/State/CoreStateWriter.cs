using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.State;

/// <summary>Writes core.json on the disk thread, and tries again while the disk refuses.</summary>
internal sealed partial class CoreStateWriter(StateDirectory directory, Guid agent, Worker disk, ILogger log)
{
    private static readonly TimeSpan DiskRetry = TimeSpan.FromSeconds(1);

    /// <summary>A single failure, such as a moment without a free descriptor, is no reason to leave the cluster.</summary>
    private static readonly TimeSpan LongestRefusal = TimeSpan.FromSeconds(2);

    private long _refusedSince = Instant.Never.Ticks;
    private volatile CoreState? _written;
    private volatile StatePersisted? _newestState;
    private volatile string? _refusal;

    /// <value>Why the last write failed; null: it succeeded.</value>
    public string? Refusal => _refusal;

    public bool KeepsRefusing => LeaseClock.Now.Ticks - LongestRefusal.Ticks >= Volatile.Read(ref _refusedSince);

    /// <value>What this process wrote last; null: nothing.</value>
    public CoreState? Written => _written;

    public void Persist(StatePersisted state, Action done)
    {
        _newestState = state;
        disk.Post(() => Write(state, done));
    }

    // Each state says all that those before it said, so one that a full disk held up never overwrites a newer one.
    private void Write(StatePersisted state, Action done)
    {
        if (!ReferenceEquals(state, _newestState))
            return;
        try
        {
            var stored = new CoreState(state.TermCeiling, state.LongestGrant.TotalMilliseconds,
                state.Grantees, state.Votes, state.GrantsUnknown)
            {
                ClusterId = state.Cluster,
                LastLives = state.AbsentNodes is [] ? null : state.AbsentNodes,
                Watchdogs = state.Watchdogs is [] ? null : state.Watchdogs,
                Replicas = state.Replicas is [] ? null : state.Replicas,
                Attributes = state.Attributes,
                RecordsUnknown = state.RecordsUnknown ? true : null,
                PeerRecords = state.PeerRecords is [] ? null : state.PeerRecords,
                Proven = state.Proven is [] ? null : state.Proven,
                Yields = state.Yields is [] ? null : state.Yields,
                Removed = state.Removed is [] ? null : state.Removed,
                Nodes = state.Nodes,
                Dismissal = state.Dismissal,
                DismissedAgent = state.Dismissal is null ? null : agent,
            };
            directory.WriteCore(stored);
            (_written, _refusal) = (stored, null);
            Volatile.Write(ref _refusedSince, Instant.Never.Ticks);
            done();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (_refusal != e.Message)
                LogDisk(e.Message);
            _refusal = e.Message;
            Volatile.Write(ref _refusedSince, Math.Min(_refusedSince, LeaseClock.Now.Ticks));
            disk.PostAt(LeaseClock.Now + DiskRetry, () => Write(state, done));
        }
    }

    [LoggerMessage(LogLevel.Error, "cannot write core.json, so this node makes no new lease or vote commitments: {Reason}")]
    private partial void LogDisk(string reason);
}
