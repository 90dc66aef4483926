using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Agent.Host.Tests.Resources;

public sealed class AddressKeeperTests
{
    [Theory]
    [InlineData(30)]
    [InlineData(300)]
    public async Task A_dead_agents_address_lingers_no_longer_than_others_wait_whatever_the_lease(int seconds)
    {
        var (time, left) = (new FakeTimeProvider(), TimeSpan.FromSeconds(seconds));
        using var kernel = new MemoryKernel(time, new Link(1, "eth0", new PhysicalAddress([2, 0, 0, 0, 0, 1]), Up: true, Carrier: true, Loopback: false));
        using var events = new EventLog(() => throw new IOException("nothing is written"), new HybridClock(time), time, NullLogger.Instance);
        using (var keeper = new AddressKeeper(kernel, new LeaseClock { End = LeaseClock.Now + left }, events, NullLogger<AddressKeeper>.Instance))
        {
            var added = new TaskCompletionSource<IReadOnlyDictionary<InterfaceAddress, Sentence>>(
                TaskCreationOptions.RunContinuationsAsynchronously);
            keeper.Add([new InterfaceAddress("eth0", IPAddress.Parse("192.0.2.1"), 24)], added.SetResult);
            Assert.Empty(await added.Task.WaitAsync(TimeSpan.FromMinutes(1)));
        }

        time.Advance(left / 2);
        Assert.Single(kernel.Addresses.List());
        time.Advance((left / 2) + AddressKeeper.Linger);
        Assert.Empty(kernel.Addresses.List());
    }

    [Fact]
    public async Task Without_a_filter_no_address_is_added_after_the_lease()
    {
        var time = new FakeTimeProvider();
        using var kernel = new MemoryKernel(time, new Link(1, "eth0", PhysicalAddress.None, Up: true, Carrier: true, Loopback: false));
        using var events = new EventLog(() => throw new IOException("not written"), new HybridClock(time), time, NullLogger.Instance);
        using var keeper = new AddressKeeper(GateSpy.WithoutFilter(kernel), new LeaseClock(), events, NullLogger<AddressKeeper>.Instance);
        var added = new TaskCompletionSource<IReadOnlyDictionary<InterfaceAddress, Sentence>>(
            TaskCreationOptions.RunContinuationsAsynchronously);
        keeper.Add([new InterfaceAddress("eth0", IPAddress.Parse("192.0.2.1"), 24)], added.SetResult);
        Assert.Single(await added.Task.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Empty(kernel.Addresses.List());
    }
}
