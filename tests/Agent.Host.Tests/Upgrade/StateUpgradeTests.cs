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

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

public sealed class StateUpgradeTests : IDisposable
{
    private const string Vip = "10.0.1.50";
    private const string LostEdit = NodeWarning.RevisionReplaced + " 6";

    private readonly TemporaryFolder _folder = new();
    private readonly Samples _samples = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System,
        new Link(1, "eth1", new PhysicalAddress([2, 0, 0, 0, 0, 1]), Up: true, Carrier: true, Loopback: false));

    private readonly StateDirectory _state;

    /// <summary>A member with the forms of earlier releases, for whose VIP another host answers: a probe would hold it back.</summary>
    public StateUpgradeTests()
    {
        _kernel.Addresses.Set(new InterfaceAddress("eth1", IPAddress.Parse("10.0.1.1"), 24), lifetime: null);
        _kernel.Neighbours = (_, address) => $"{address}" == Vip ? [new PhysicalAddress([2, 0, 0, 0, 0, 7])] : [];
        _state = StateDirectory.Open(_folder["a"]);
        _state.WriteRevision(_samples.Revision(topology: new ClusterTopology
        {
            Name = "lab",
            Nodes = [new Node { Name = "a" }],
            Timing = new Timing { KeepaliveMs = 100, WarntimeMs = 5_000, DeadtimeMs = 60_000, InitdeadMs = 60_000 },
            Groups = [new Group { Name = "web", Resources = [new IpResource { Name = "ip", Address = Vip, Interface = "eth1" }] }],
        }));
        _state.WriteCore(new CoreState(7, 0));
        Directory.CreateDirectory(_folder["a/standalone"]);
        File.WriteAllText(_folder["a/standalone/replaced"], "6");
    }

    public void Dispose()
    {
        _kernel.Dispose();
        _samples.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_old_forms_are_stored_in_todays_once_the_agent_has_the_place()
    {
        await using (var first = Daemon())
        {
            Assert.Equal(["replaced"], Directory.GetFiles(_folder["a/standalone"]).Select(Path.GetFileName));
            Assert.Null(_state.ReadAcceptedVips());
            StartUntilUpgraded(first);
            Wait.Until(() => _state.ReadAcceptedVips() is [Vip] && !File.Exists(_folder["a/standalone/replaced"]));
        }

        await using var second = Daemon();
        Assert.Equal([LostEdit], second.Memory.LostEdits.Warnings);
    }

    [Fact]
    public async Task What_cannot_be_written_is_kept_in_memory_and_in_its_old_form()
    {
        Directory.CreateDirectory(_folder["a/vips.json/full"]);
        Directory.CreateDirectory(_folder["a/standalone/lost.json/full"]);
        await using (var daemon = Daemon())
            StartUntilUpgraded(daemon);

        Assert.Equal("6", await File.ReadAllTextAsync(_folder["a/standalone/replaced"]));
    }

    private void StartUntilUpgraded(AgentDaemon daemon)
    {
        daemon.Start();
        Wait.Until(() => _kernel.Answers(IPAddress.Parse(Vip)));
        Wait.Until(() => daemon.Duties.Status.Report().Warnings.Contains(LostEdit));
    }

    private AgentDaemon Daemon() => new(
        new DaemonParts(_state, _samples.Identity(), Incarnation: 1, _kernel, new MemoryIpvs(), (_, _) => null, NullLoggerFactory.Instance)
        {
            ProbesVips = true,
        });
}
