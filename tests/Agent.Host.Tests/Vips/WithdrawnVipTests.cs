using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Vips;

/// <summary>The loop can act on the previous revision for a moment, and may then start a VIP that the next one has removed.</summary>
public sealed class WithdrawnVipTests
{
    private static readonly IPAddress Gateway = IPAddress.Parse("10.0.0.254");

    [Fact]
    public void An_address_of_another_host_stays_refused_after_its_VIP_is_removed()
    {
        var time = TimeProvider.System;
        using var folder = new TemporaryFolder();
        var link = new Link(1, "eth0", new PhysicalAddress([2, 0, 0, 0, 0, 1]), Up: true, Carrier: true, Loopback: false);
        using var kernel = new MemoryKernel(time, link);
        kernel.Addresses.Set(new InterfaceAddress("eth0", IPAddress.Parse("10.0.0.1"), 24), lifetime: null);
        kernel.Neighbours = (_, address) => address.Equals(Gateway) ? [new PhysicalAddress([2, 0, 0, 0, 0, 7])] : [];
        using var events = new EventLog(() => throw new IOException("not written"), new HybridClock(time), time, NullLogger.Instance);
        using var keeper = new AddressKeeper(kernel, new LeaseClock(), events, NullLogger<AddressKeeper>.Instance);
        using var disk = new Worker("disk");
        var state = StateDirectory.Open(folder["a"]);
        var accepted = new AcceptedVips(state, disk);
        using var vips = new NewVips("a", kernel, keeper, accepted, () => { });

        vips.Follow(With(new IpResource { Name = "typo", Address = $"{Gateway}", PrefixLength = 24, Interface = "eth0" }));
        Wait.Until(() => vips.Refusal(Gateway) is not null);
        vips.Follow(With());

        Assert.Contains("another host", $"{vips.Refusal(Gateway)}");
        Assert.False(vips.Any);
    }

    private static ClusterTopology With(params Resource[] resources) => new()
    {
        Name = "lab",
        Nodes = [new Node { Name = "a", Roles = [NodeRole.Director] }],
        Groups = [new Group { Name = "web", Resources = resources }],
    };
}
