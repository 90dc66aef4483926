using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>A director that is a real server too, from one life of its agent to the next; the lab has the kernel's own table.</summary>
public sealed class DirectorTests : IDisposable
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    private readonly TemporaryFolder _folder = new();
    private readonly StubbornIpvs _ipvs = new();
    private readonly MemoryKernel _kernel;

    public DirectorTests()
    {
        _kernel = new MemoryKernel(TimeProvider.System, new Link(1, "lo", PhysicalAddress.None, true, true, true), new Link(2, "eth0", PhysicalAddress.Parse("020000000001"), true, true, false)) { Ipvs = _ipvs };
        _kernel.Addresses.Set(new InterfaceAddress("eth0", IPAddress.Parse("192.0.2.11"), 24), lifetime: null);
    }

    [Fact]
    public async Task A_planned_restart_changes_nothing_in_the_table_of_a_local_node()
    {
        await LiveAsync(running: true, servers: 2);
        _ipvs.Asked.Clear();
        await LiveAsync(running: true, servers: 2);
        Assert.Empty(_ipvs.Asked);
        await LiveAsync(running: false, servers: 1);
    }

    [Fact]
    public async Task A_drained_standby_still_accepts_what_the_owner_forwards_to_it()
    {
        await LiveAsync(running: false, servers: 1, isDrained: true);
        Assert.Equal(1u, Assert.Single(_ipvs.Read().Table.Services[0].Destinations).Weight);
    }

    public void Dispose()
    {
        _kernel.Dispose();
        _folder.Dispose();
    }

    /// <summary>One life of the agent, until it reports so many servers.</summary>
    private async Task LiveAsync(bool running, int servers, bool isDrained = false)
    {
        using var events = new EventLog(() => EventSpool.Open(_folder["events"]), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        await using var director = new Director("d1", _kernel, new MemoryIpvs(), new TableMemory(_folder["rules"]), new DirectorMemory(_folder["notes"]), events, () => { }, NullLoggerFactory.Instance);
        if (running)
            director.Directing("g", running: true); // as the process before says
        director.Follow(new ClusterTopology
        {
            Name = "t",
            Nodes = [new Node { Name = "d1", Roles = [NodeRole.Director, NodeRole.RealServer] }],
            Groups = [new Group { Name = "g", Resources = [new DirectorResource { Name = "d" }] }],
            VirtualServices =
            [
                new VirtualService { Name = "web", Group = "g", Address = "192.0.2.1", Port = 80, Check = new HealthCheck { Type = CheckType.On }, RealServers = [new RealServer { Address = "192.0.2.11", Drain = isDrained }, new RealServer { Address = "192.0.2.12" }] },
            ],
        });
        Assert.True(SpinWait.SpinUntil(() => director.Report.Services is [{ Destinations.Count: var count }] && count == servers, Longest));
    }
}
