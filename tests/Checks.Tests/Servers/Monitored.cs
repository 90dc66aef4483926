using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging.Abstractions;
using EventLog = ClusterPortal.Agent.Host.State.Events.EventLog;

namespace ClusterPortal.Checks.Tests.Servers;

/// <summary>A health monitor with an event log of its own.</summary>
internal sealed class Monitored : IAsyncDisposable
{
    private readonly EventLog _events;

    public Monitored()
    {
        var time = TimeProvider.System;
        _events = new EventLog(() => EventSpool.Open(Path.Combine(Folder, "events")), new HybridClock(time), time, NullLogger.Instance);
        Monitor = new HealthMonitor(_events, _ => { }, time);
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("cpct-").FullName;

    public HealthMonitor Monitor { get; }

    public CheckReport First => Monitor.Reports()[0];

    public async ValueTask DisposeAsync()
    {
        await Monitor.DisposeAsync();
        _events.Dispose();
        Directory.Delete(Folder, recursive: true);
    }
}
