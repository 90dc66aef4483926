using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Agent.Host.Tests.Resources;

public sealed class AddressGateTests : IDisposable
{
    private static readonly IPAddress Here = IPAddress.Parse("10.0.0.50");
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new();
    private readonly MemoryKernel _kernel;
    private readonly LeaseClock _lease = new();
    private readonly EventLog _events;
    private readonly VipFilterControl _gate;

    public AddressGateTests()
    {
        _kernel = new(_time, new Link(2, "eth0", new PhysicalAddress([2, 0, 0, 0, 0, 1]), Up: true, Carrier: true, Loopback: false));
        _events = new EventLog(() => EventSpool.Open(_folder.Path), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        _gate = new VipFilterControl(new KernelFilter(_kernel.Gate, NullLogger<KernelFilter>.Instance), _lease, _events);
        _gate.Install(
            new ClusterTopology
            {
                Name = "lab",
                Nodes = [new Node { Name = "a" }],
                Groups = [GroupOn("here", Here.ToString(), "eth0"), GroupOn("gone", "10.0.0.51", "eth9")],
            },
            "a");
    }

    public void Dispose()
    {
        _events.Dispose();
        _kernel.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void An_interface_that_is_missing_takes_the_gate_from_nobody()
    {
        Assert.Null(_gate.Trouble);
        Assert.Null(_gate.Prepare([Set(Here)]));
        Assert.False(_kernel.Answers(Here));
    }

    [Fact]
    public void A_lease_with_less_than_a_jiffy_left_opens_nothing()
    {
        Set(Here);
        _lease.End = LeaseClock.Now + TimeSpan.FromMilliseconds(1);
        Assert.NotNull(_gate.OpenFor([Here]));
        Assert.False(_kernel.Answers(Here));
    }

    [Fact]
    public void A_renewal_after_the_end_of_the_lease_closes_everything()
    {
        Set(Here);
        _lease.End = LeaseClock.Now + Long;
        Assert.Null(_gate.OpenFor([Here]));
        _time.Advance(Long);
        Assert.False(_kernel.Answers(Here));
        Assert.False(_gate.Renew(LeaseClock.Now + Long));
        Assert.False(_gate.IsOpen(Here) || _kernel.Answers(Here));
    }

    [Fact]
    public void An_address_that_a_revision_removes_is_filtered_until_it_has_left_the_host()
    {
        Set(Here);
        _gate.Install(new ClusterTopology { Name = "lab", Nodes = [new Node { Name = "a" }] }, "a");
        _gate.Tidy(new HashSet<IPAddress> { Here });
        Assert.False(_kernel.Answers(Here));
        _gate.Tidy(new HashSet<IPAddress>());
        Assert.True(_kernel.Answers(Here)); // somebody else's by now
    }

    [Fact]
    public void An_address_that_a_revision_removes_while_it_is_being_added_stays_filtered()
    {
        _gate.BeginAdding();
        _gate.Install(new ClusterTopology { Name = "lab", Nodes = [new Node { Name = "a" }] }, "a");
        _gate.Tidy(new HashSet<IPAddress>());
        Set(Here);
        Assert.False(_kernel.Answers(Here));

        _gate.EndAdding();
        _gate.Tidy(new HashSet<IPAddress>());
        Assert.True(_kernel.Answers(Here));
    }

    [Fact]
    public void Groups_that_stop_in_one_step_are_closed_at_its_end()
    {
        var other = IPAddress.Parse("10.0.0.51");
        _lease.End = LeaseClock.Now + Long;
        Assert.Null(_gate.OpenFor([Set(Here).Address, Set(other).Address]));
        _gate.CollectStops();
        _gate.Close([Here], "stopped");
        _gate.Close([other], "stopped");
        Assert.True(_kernel.Answers(Here));
        _gate.CloseCollected();
        Assert.False(_kernel.Answers(Here) || _kernel.Answers(other));
    }

    [Fact]
    public void The_filter_learns_the_interface_of_a_vip_that_names_none()
    {
        GatePlan? plan = null;
        var filter = new KernelFilter(GateSpy.On(_kernel, given => plan = given).Gate, NullLogger<KernelFilter>.Instance);
        var gate = new VipFilterControl(filter, _lease, _events);
        var topology = new ClusterTopology { Name = "lab", Nodes = [new Node { Name = "a" }], Groups = [GroupOn("g", $"{Here}", null)] };
        gate.Install(topology, "a");
        Assert.Null(gate.Prepare([Set(Here)]));
        Assert.Equal("eth0", plan?.Held[Here]);
        gate.Install(topology, "a");
        Assert.Equal("eth0", plan?.Held[Here]);
    }

    private InterfaceAddress Set(IPAddress address)
    {
        var set = new InterfaceAddress("eth0", address, 32);
        _kernel.Addresses.Set(set, null);
        return set;
    }

    private static Group GroupOn(string name, string address, string? network) =>
        new() { Name = name, Resources = [new IpResource { Name = name, Address = address, Interface = network }] };
}
