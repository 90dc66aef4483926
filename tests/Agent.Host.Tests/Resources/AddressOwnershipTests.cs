using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Host.Daemon;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Which addresses an agent takes and removes, across its restarts and an upgrade.</summary>
public sealed class AddressOwnershipTests : IDisposable
{
    private static readonly PhysicalAddress Stranger = new([2, 0, 0, 0, 0, 7]);
    private static readonly InterfaceAddress Own = new("eth0", IPAddress.Parse("10.0.0.1"), 24);
    private static readonly InterfaceAddress Vip = new("eth0", IPAddress.Parse("10.0.0.50"), 24);

    private readonly TemporaryFolder _folder = new();
    private readonly Samples _samples = new();
    private readonly StateDirectory _state;
    private readonly MemoryKernel _kernel = new(TimeProvider.System,
        new Link(1, "lo", PhysicalAddress.None, Up: true, Carrier: true, Loopback: true),
        new Link(2, "eth0", new PhysicalAddress([2, 0, 0, 0, 0, 1]), Up: true, Carrier: true, Loopback: false),
        new Link(3, "dummy0", new PhysicalAddress([2, 0, 0, 0, 0, 2]), Up: true, Carrier: true, Loopback: false) { NoArp = true });

    public AddressOwnershipTests()
    {
        _state = StateDirectory.Open(_folder["a"]);
        _kernel.Addresses.Set(Own, lifetime: null);
    }

    [Theory]
    [InlineData("10.0.0.2", 24, null)]
    [InlineData("2001:db8::2", 64, 600)]
    public async Task The_hosts_own_address_is_neither_taken_nor_filtered_until_the_host_gives_it_up(string text, int prefix, int? seconds)
    {
        var own = new InterfaceAddress("eth0", IPAddress.Parse(text), prefix);
        _kernel.Addresses.Set(own, seconds is null ? null : TimeSpan.FromSeconds(seconds.Value));
        Declare(own, Vip);
        await using var daemon = Start();
        WaitUntilServed(daemon, Vip);
        Assert.Equal($"{text} is the node's own address on eth0", daemon.Duties.Status.Report().Conditions.Single(c => c.RulesOut).Detail);
        Assert.True(_kernel.Answers(own.Address));
        Assert.DoesNotContain(_kernel.Announcements, sent => sent.Address.Equals(own.Address));

        Assert.True(_kernel.Addresses.Remove(own));
        WaitUntilServed(daemon, own);
    }

    [Fact]
    public async Task A_start_removes_what_an_agent_left_and_keeps_a_real_servers_copies()
    {
        InterfaceAddress[] copies = [new("lo", Vip.Address, 32), new("dummy0", Vip.Address, 32)];
        Array.ForEach(copies, copy => _kernel.Addresses.Set(copy, lifetime: null));
        _kernel.Addresses.Set(Vip, TimeSpan.FromSeconds(62));
        Declare(Vip);
        await using var daemon = Start();
        WaitUntilServed(daemon, Vip);
        Wait.Until(() => Events(daemon, EventKind.GroupStarted).Count > 0);
        Assert.Equal("eth0", Assert.Single(Events(daemon, EventKind.AddressRemoved)).Data["interface"]);
        Assert.Equal([Own, .. copies, Vip], _kernel.Addresses.List());
    }

    [Fact]
    public async Task An_upgraded_member_serves_its_VIP_unprobed_and_leaves_a_static_copy_as_it_is()
    {
        _kernel.Addresses.Set(Vip, lifetime: null);
        _kernel.Neighbours = (_, address) => address.Equals(Vip.Address) ? [Stranger] : [];
        _state.WriteCore(new CoreState(7, 0));
        Declare(Vip);
        await using var daemon = Start();
        WaitUntilServed(daemon, Vip);

        await daemon.Duties.Commands.ExecuteAsync(new AgentCommand(Guid.Empty, "standby"));
        Wait.Until(() => Events(daemon, EventKind.GroupStopped).Count > 0);
        Assert.Contains((Vip, null), _kernel.Addresses.ListWithLifetimes());
        Assert.Empty(Events(daemon, EventKind.AddressRemoved));
    }

    [Fact]
    public async Task Without_a_VIP_filter_a_static_copy_blocks_the_group_until_it_is_removed()
    {
        _kernel.Addresses.Set(Vip, lifetime: null);
        _state.WriteCore(new CoreState(7, 0));
        Declare(Vip);
        await using var daemon = Start(GateSpy.WithoutFilter(_kernel));
        GroupReport? Group() => daemon.Duties.Status.Report().Groups is [var only] ? only : null;
        Wait.Until(() => Group()?.State == GroupState.Started);

        await daemon.Duties.Commands.ExecuteAsync(new AgentCommand(Guid.Empty, "standby"));
        Wait.Until(() => Group()!.State is not (GroupState.Started or GroupState.Stopping));
        Assert.Equal(GroupState.Blocked, Group()!.State);
        Assert.StartsWith("10.0.0.50 stays on eth0", Group()!.Error, StringComparison.Ordinal);

        Assert.True(_kernel.Addresses.Remove(Vip));
        await daemon.Duties.Commands.ExecuteAsync(new AgentCommand(Guid.Empty, "cleanup", Group()!.Group));
        Wait.Until(() => Group()!.State == GroupState.Stopped);
    }

    [Fact]
    public async Task A_proxy_does_not_hold_a_new_VIP_back_and_a_served_one_is_not_probed_after_a_restart()
    {
        _kernel.Neighbours = (_, _) => [Stranger];
        Declare(Vip);
        await using (var first = Start())
        {
            WaitUntilServed(first, Vip);
            Wait.Until(() => _state.ReadAcceptedVips() is [_]);
            Assert.Null(await first.Shutdown.HandOverAsync(() => { }));
        }

        _kernel.Neighbours = (_, address) => address.Equals(Vip.Address) ? [Stranger] : [];
        await using var second = Start();
        WaitUntilServed(second, Vip);
    }

    [Fact]
    public async Task A_VIP_that_returns_to_the_topology_is_probed_again()
    {
        Declare(Vip);
        await using var daemon = Start();
        WaitUntilServed(daemon, Vip);
        daemon.Duties.Revisions.ApplyRevision(Next());
        Wait.Until(() => Events(daemon, EventKind.GroupStopped).Count > 0);

        var probes = new ConcurrentQueue<IPAddress>();
        _kernel.Neighbours = (_, address) =>
        {
            probes.Enqueue(address);
            return address.Equals(Vip.Address) ? [Stranger] : [];
        };
        daemon.Duties.Revisions.ApplyRevision(Next(Vip));
        Wait.Until(() => probes.Count(Vip.Address.Equals) >= 2);
        Assert.Equal([Own], _kernel.Addresses.List());
    }

    public void Dispose()
    {
        _kernel.Dispose();
        _folder.Dispose();
        _samples.Dispose();
    }

    private static List<NodeEvent> Events(AgentDaemon daemon, string kind) =>
        [.. daemon.Events.Spooled().Where(e => e.Kind == kind)];

    private static void WaitUntilServed(AgentDaemon daemon, InterfaceAddress vip) =>
        Wait.Until(() => daemon.Duties.Status.Report().Addresses.Any(a => a.Address == $"{vip.Address}" && a.GateOpen));

    private void Declare(params InterfaceAddress[] vips) => _state.WriteRevision(Next(vips));

    private RevisionEnvelope Next(params InterfaceAddress[] vips)
    {
        var held = _state.ReadRevision();
        return _samples.Revision((held?.Number ?? 0) + 1, held?.Hash ?? "", new ClusterTopology
        {
            Name = "lab",
            Nodes = [new Node { Name = "a" }],
            Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 5_000, DeadtimeMs = 60_000, InitdeadMs = 60_000 },
            Groups = [.. vips.Select((vip, i) => new Group
            {
                Name = $"g{i}",
                Resources =
                    [new IpResource { Name = $"ip{i}", Address = $"{vip.Address}", PrefixLength = vip.PrefixLength, Interface = "eth0" }],
            })],
        });
    }

    private AgentDaemon Start(IKernel? kernel = null)
    {
        var daemon = new AgentDaemon(new DaemonParts(
            _state, _samples.Identity(), Incarnation: 1, kernel ?? _kernel, new MemoryIpvs(), (_, _) => null, NullLoggerFactory.Instance));
        daemon.Start();
        return daemon;
    }
}
