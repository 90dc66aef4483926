using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Resources;

public sealed class DuplicateWatchTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly IPAddress Doubled = IPAddress.Parse("10.0.0.50");
    private static readonly IPAddress HandedOver = IPAddress.Parse("10.0.0.51");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_stranger_who_answers_twice_is_told_and_answered_and_one_late_answer_is_not()
    {
        using var kernel = new MemoryKernel(TimeProvider.System, new Link(2, "eth0", new PhysicalAddress([2, 0, 0, 0, 0, 1]), Up: true, Carrier: true, Loopback: false));
        using var events = new EventLog(() => EventSpool.Open(_folder.Path), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        events.Open();
        var lease = new LeaseClock { End = LeaseClock.Now + Patience };
        using var keeper = new AddressKeeper(kernel, lease, events, NullLogger<AddressKeeper>.Instance);
        var questions = new ConcurrentDictionary<IPAddress, int>();
        kernel.Neighbours = (_, address) =>
            questions.AddOrUpdate(address, 1, (_, n) => n + 1) == 1 || address.Equals(Doubled) ? [new PhysicalAddress([2, 0, 0, 0, 0, 7])] : [];
        InterfaceAddress[] addresses = [new("eth0", HandedOver, 32), new("eth0", Doubled, 32)];
        keeper.Add(addresses, _ =>
            keeper.Serve([.. addresses.Select(a => new AddressService(a, Burst: 1, (error, _) => Assert.Fail($"{error}")))]));
        Wait.Until(() => addresses.All(keeper.Serves), () => "the addresses are not set");

        using var watch = new DuplicateWatch(kernel, keeper, lease, events, NullLogger<DuplicateWatch>.Instance);
        watch.Start();

        Wait.Until(() => watch.Warnings.Count > 0, () => "nothing is told");
        Assert.Equal(["duplicate-address 10.0.0.50: 02:00:00:00:00:07"], watch.Warnings);
        Wait.Until(() => Told(events).Any(), () => "there is no event");
        Assert.Equal(Doubled.ToString(), Assert.Single(Told(events)).Data["address"]);
        Wait.Until(() => Announced(events, Doubled) == 2, () => "the address is not announced again");
        Assert.Equal(1, Announced(events, HandedOver));
    }

    private static IEnumerable<NodeEvent> Told(EventLog events) => events.Spooled().Where(e => e.Kind == EventKind.DuplicateAddress);

    private static int Announced(EventLog events, IPAddress address) =>
        events.Spooled().Count(e => e.Kind == EventKind.ArpSent && e.Data["address"] == address.ToString());
}
