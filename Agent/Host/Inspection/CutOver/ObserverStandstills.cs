using System.Globalization;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Notices that an observer's machine did not run. It has no heartbeat loop, so a thread sleeps only for that.</summary>
internal sealed class ObserverStandstills : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>keepalived's backup takes over after three adverts, which are a second apart by default.</summary>
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(2);

    private readonly Worker _worker = new("standstills");
    private readonly IEventSink _events;

    public ObserverStandstills(IEventSink events)
    {
        _events = events;
        Sleep();
    }

    public void Dispose() => _worker.Dispose();

    private void Sleep()
    {
        var due = LeaseClock.Now + Interval;
        _worker.PostAt(due, () => Wake(due));
    }

    private void Wake(Instant due)
    {
        // It began somewhere in the sleep.
        var length = LeaseClock.Now - due + (Interval / 2);
        var ms = length.TotalMilliseconds.ToString("0", CultureInfo.InvariantCulture);
        if (length >= Shortest)
            _events.Emit(EventKind.NodeStoodStill, EventSeverity.Warning, ("durationMs", ms));
        Sleep();
    }
}
