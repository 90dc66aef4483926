using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>Relates this node's boot clock to the portal's, which dates the facts whatever the node's wall clock shows.</summary>
internal static class PortalClock
{
    /// <summary>No node can have this name.</summary>
    private const string Machine = "(portal)";

    /// <summary>The first call on a connection is slow, so a second one follows it soon.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);

    /// <summary>Two clocks drift apart by at most 30 ms in this time.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);

    /// <summary>Runs until the connection ends.</summary>
    public static async Task RelateAsync(HubConnection connection, SignalLog signals, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var pause = FirstPause; ; pause = Interval)
        {
            var asked = LeaseClock.Now;
            var answer = await connection.InvokeAsync<string>(nameof(IAgentHub.Clock), cancellationToken);
            if (ClockReading.Parse(answer) is { } reading)
                signals.Relate(Machine, asked, reading, LeaseClock.Now);
            await Task.Delay(pause, time, cancellationToken);
        }
    }
}
