using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>When the keeper announces and restores a VIP, and when it must not.</summary>
[Trait("Suite", "extended")]
public sealed class AddressServiceTests : IDisposable
{
    private static readonly Link Eth0 = new(2, "eth0", new PhysicalAddress([2, 0, 0, 0, 0, 1]), Up: true, Carrier: true, Loopback: false);
    private static readonly InterfaceAddress First = new("eth0", IPAddress.Parse("192.0.2.1"), 32);
    private static readonly InterfaceAddress Second = new("eth0", IPAddress.Parse("2001:db8::1"), 128);

    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System, Eth0);
    private readonly LeaseClock _lease = new() { End = LeaseClock.Now + TimeSpan.FromHours(1) };
    private readonly EventLog _events;
    private readonly AddressKeeper _keeper;

    public AddressServiceTests()
    {
        _events = new EventLog(
            () => EventSpool.Open(_folder.Path), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        _events.Open();
        _keeper = new AddressKeeper(_kernel, _lease, _events, NullLogger<AddressKeeper>.Instance);
    }

    [Fact]
    public void A_VIP_returns_to_an_interface_that_was_created_again_unless_it_is_withdrawn()
    {
        Serve();
        _keeper.Withdraw([Second]);
        _kernel.RemoveLink("eth0");
        _kernel.SetLink(Eth0 with { Index = 3 });
        Wait.Until(() => Events(EventKind.AddressRestored, First) == 1 && Events(EventKind.ArpSent, First) > 1,
            () => "it is not restored and announced");
        Assert.Equal([First], _kernel.Addresses.List());
        Assert.Equal((0, 1), (Events(EventKind.AddressRestored, Second), Events(EventKind.ArpSent, Second)));
    }

    [Fact]
    public void A_carrier_that_returns_starts_new_announcements()
    {
        Serve();
        _kernel.SetLink(Eth0 with { Carrier = false });
        _kernel.Addresses.Remove(Second);
        Wait.Until(() => Events(EventKind.AddressRestored, Second) == 1, () => "no inspection has seen the link without a carrier");
        _kernel.SetLink(Eth0);
        Wait.Until(() => Events(EventKind.ArpSent, First) > 1, () => "it is not announced again");
    }

    [Fact]
    public void Nothing_is_announced_without_the_lease()
    {
        Serve();
        _lease.End = Instant.Past;
        Settle();
        var before = _kernel.Announcements.Count;
        _keeper.Announce([First, Second]);
        _keeper.AnnounceOnce([First, Second]);
        Settle();
        Assert.Equal(before, _kernel.Announcements.Count);
    }

    [Fact]
    public void A_VIP_that_is_left_alone_is_announced_periodically()
    {
        _kernel.Addresses.Set(First, TimeSpan.FromMinutes(1));
        _keeper.Adopt([new AddressService(First, Burst: 5, (_, _) => { })]);
        Wait.Until(() => _kernel.Announcements.Count > 0, () => "it is never announced");
        Assert.Equal(0, Events(EventKind.ArpSent, First));
    }

    public void Dispose()
    {
        _keeper.Dispose();
        _events.Dispose();
        _kernel.Dispose();
        _folder.Dispose();
    }

    private void Serve()
    {
        _keeper.Add([First, Second], _ => _keeper.Serve([new(First, Burst: 1, (_, _) => { }), new(Second, Burst: 1, (_, _) => { })]));
        Wait.Until(() => Events(EventKind.ArpSent, Second) == 1, () => "the addresses are not announced");
    }

    /// <summary>Returns when the keeper has done what was asked of it before.</summary>
    private void Settle()
    {
        using var done = new ManualResetEventSlim();
        _keeper.Resolve([], _ => done.Set());
        Assert.True(done.Wait(TimeSpan.FromMinutes(2)));
    }

    private int Events(string kind, InterfaceAddress address) =>
        _events.Spooled().Count(e => e.Kind == kind && e.Data["address"] == address.Address.ToString());
}
