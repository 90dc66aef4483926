using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>
/// Brings the writers of the state directory to rest before a handover, while the loop still renews the lease. After the loop has ended,
/// neither process may wait for the disk.
/// </summary>
internal sealed class StateWriters(Worker disk, RevisionFollower revisions, EventLog events, AgentMemory memory, CoreStateWriter core)
{
    /// <summary>True: the same thread must call <see cref="Resume"/> or <see cref="GiveUp"/>.</summary>
    public bool TryPause(Instant until)
    {
        if (!disk.TryPause(Left()))
            return false;
        if (revisions.TryBlock(Left()))
        {
            if (events.TrySuspend(Left()))
                return true;
            revisions.Unblock();
        }

        disk.Resume();
        return false;

        TimeSpan Left() => TimeSpan.FromTicks(Math.Max(0, (until - LeaseClock.Now).Ticks));
    }

    public void Resume()
    {
        events.Resume();
        revisions.Unblock();
        disk.Resume();
    }

    public AgentHandover GiveUp(NodeHandover? node)
    {
        var revision = revisions.GiveUp();
        revisions.Unblock();
        return new AgentHandover(Environment.ProcessId, revision, node)
        {
            Stored = new StoredState(memory.Summary, core.Written),
            Events = events.Unwritten(),
        };
    }
}
