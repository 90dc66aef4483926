using System.Net;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Lab.Tests.Directing;

/// <summary>The directing half of an agent on a host: as the daemon runs it, without heartbeats.</summary>
internal sealed class DirectorRun : IAsyncDisposable
{
    public const string Group = "web";

    private readonly LabHost _host;
    private readonly EventLog _events;

    /// <param name="folder">What survives the agent; the same again is a restart.</param>
    public DirectorRun(LabHost host, string folder)
    {
        _host = host;
        Directory.CreateDirectory(folder);
        _events = new EventLog(() => EventSpool.Open(Path.Combine(folder, "events")), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        Director = host.Do(() => new Director(
            host.Name, host.Kernel, new MemoryIpvs(), new TableMemory(Path.Combine(folder, "ipvs.rules")), new DirectorMemory(Path.Combine(folder, "director.json")),
            _events, () => { }, NullLoggerFactory.Instance));
    }

    public Director Director { get; }

    /// <summary>What the keeper of addresses does when the group comes or goes.</summary>
    public void Hold(string address, bool held, string on = "eth0")
    {
        var parsed = IPAddress.Parse(address);
        var place = new InterfaceAddress(on, parsed, parsed.GetAddressBytes().Length * 8);
        if (held)
        {
            _host.Kernel.Addresses.Set(place, lifetime: null);
            _host.Do(() =>
            {
                _host.Kernel.Announcer.Announce(on, parsed);
                return true;
            });
        }
        else
        {
            _host.Kernel.Addresses.Remove(place);
        }

        Director.Directing(Group, held);
    }

    /// <summary>The service's row in the newest report.</summary>
    public ServiceReport? Row(string service) => Director.Report.Services.FirstOrDefault(s => s.Name == service);

    public async ValueTask DisposeAsync()
    {
        await Director.DisposeAsync();
        _events.Dispose();
    }
}
