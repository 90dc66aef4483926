using System.Net.NetworkInformation;
using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests;

/// <summary>The next process of an agent finds another revision on disk than the one that runs.</summary>
public sealed class RevisionAtRestartTests : IDisposable
{
    private const string Current = "handover";
    private const string Crash = "crash";

    private static readonly IpResource Vip = new() { Name = "vip", Address = "10.0.1.50", PrefixLength = 8, Interface = "eth1" };

    private readonly TemporaryFolder _folder = new();
    private readonly Samples _samples = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System, Link(1), Link(2));
    private readonly AgentIdentity _identity;

    public RevisionAtRestartTests() => _identity = _samples.Identity() with { AgentId = Guid.NewGuid() };

    private string Addresses => string.Join(", ", _kernel.Addresses.List().Select(a => $"{a.Address}/{a.PrefixLength} {a.Interface}"));

    private string Calls => string.Join(' ', File.ReadAllLines(_folder["calls"]));

    public void Dispose()
    {
        if (StartedResources.FolderOf(_identity.AgentId) is var records && Directory.Exists(records))
            Directory.Delete(records, recursive: true);
        _kernel.Dispose();
        _folder.Dispose();
        _samples.Dispose();
    }

    [Theory]
    [InlineData(Current, "web", "10.0.1.50", 24, "eth1")]
    [InlineData(Current, "web", "10.0.1.50", 8, "eth2")]
    [InlineData(Current, "web", "10.0.1.51", 8, "eth1")]
    [InlineData(Current, "www", "10.0.1.51", 8, "eth1")]
    [InlineData(Crash, "web", "10.0.1.50", 24, "eth1")]
    public async Task The_kernel_gets_the_edited_vip(string end, string group, string address, int prefix, string device)
    {
        var edited = Vip with { Address = address, PrefixLength = prefix, Interface = device };
        await using var next = await RestartAsync(end, Topology("web", Vip), Topology(group, edited));

        WaitForStart(next, group);
        Assert.Equal($"{address}/{prefix} {device}", Addresses);
    }

    [Fact]
    public async Task Nothing_restarts_without_a_new_revision()
    {
        await using var next = await RestartAsync(Current, Topology("web", Vip, App("a")), after: null);

        WaitForStart(next, "web");
        Assert.Equal("+a", Calls);
        Assert.DoesNotContain(next.Events.Spooled(), e => e.Kind == EventKind.AddressRemoved);
    }

    [Theory]
    [InlineData("a b", "+a +b")]
    [InlineData("a b c", "+a +b +c")]
    [InlineData("a", "+a +b -b")]
    [InlineData("b a", "+a +b -b -a +b +a")]
    [InlineData("a c", "+a +b -b -a +a +c")]
    public async Task Services_change_as_they_do_under_a_running_agent(string after, string calls)
    {
        await using var next = await RestartAsync(
            Current, Topology("web", Vip, App("a"), App("b")), Topology("web", [Vip, .. after.Split(' ').Select(App)]));

        Wait.Until(() => Calls.Length >= calls.Length, () => Calls);
        WaitForStart(next, "web");
        Assert.Equal(calls, Calls);
    }

    /// <summary>Only root can write the records in /run.</summary>
    [RootFact]
    public Task After_a_crash_a_service_restarts_with_its_edited_vip() => AssertRecordedServiceAsync(Crash, prefix: 24, "+a -a +a");

    [RootFact]
    public Task After_a_crash_an_unedited_service_keeps_running() => AssertRecordedServiceAsync(Crash, prefix: 8, "+a");

    [RootFact]
    public async Task A_node_that_the_revision_removes_stops_its_services()
    {
        var before = Topology("web", App("a"));
        await using var next = await RestartAsync(Current, before, before with { Nodes = [new Node { Name = "b" }] });

        Wait.Until(() => Calls == "+a -a", () => Calls);
    }

    [Fact]
    public void The_main_process_waits_while_the_temporary_one_applies_the_revision()
    {
        var (state, requests) = (StateDirectory.Open(_folder["state"]), 0);
        using var temporary = new ControlServer(state.ControlSocket, request => request.Verb == "take-over" && ++requests == 1
            ? new(Ok: false, Error: "A group is being started or stopped here. Try again when that is done.")
            : new(Ok: true, """{"process":7,"revision":2}"""));
        try
        {
            Assert.Equal(7, StandIn.TakePlace(state)?.Process);
        }
        finally
        {
            RealTime.Lower();
        }
    }

    private static Link Link(byte number) =>
        new(number, $"eth{number}", new PhysicalAddress([2, 0, 0, 0, 0, number]), Up: true, Carrier: true, Loopback: false);

    private static ClusterTopology Topology(string group, params Resource[] resources) => new()
    {
        Name = "lab",
        Nodes = [new Node { Name = "a" }],
        Timing = new Timing { KeepaliveMs = 100, WarntimeMs = 5_000, DeadtimeMs = 60_000, InitdeadMs = 60_000 },
        Groups = [new Group { Name = group, Resources = resources }],
    };

    private static void WaitForStart(AgentDaemon daemon, string group) => Wait.Until(
        () => daemon.Duties.Status.Report().Groups is [{ State: GroupState.Started } only] && only.Group == group,
        () => string.Join(", ", daemon.Duties.Status.Report().Groups));

    private CommandResource App(string name) => new()
    {
        Name = name,
        Start = ["/bin/sh", "-c", $"cd {_folder.Path}; touch {name}; echo +{name} >>calls"],
        Stop = ["/bin/sh", "-c", $"cd {_folder.Path}; if rm {name}; then echo -{name} >>calls; fi"],
        Monitor = ["/bin/sh", "-c", $"test -e {_folder[name]}"],
    };

    private async Task AssertRecordedServiceAsync(string end, int prefix, string calls)
    {
        await using var next = await RestartAsync(
            end, Topology("web", Vip, App("a")), Topology("web", Vip with { PrefixLength = prefix }, App("a")));

        WaitForStart(next, "web");
        Assert.Equal(($"10.0.1.50/{prefix} eth1", calls), (Addresses, Calls));
    }

    private async Task<AgentDaemon> RestartAsync(string end, ClusterTopology before, ClusterTopology? after)
    {
        var (state, first) = (StateDirectory.Open(_folder["state"]), _samples.Revision(topology: before));
        state.WriteRevision(first);
        var handover = await RunAndHandOverAsync(state);
        if (after is not null)
            state.WriteRevision(_samples.Revision(2, first.Hash, after));
        var next = Daemon(state, incarnation: 2);
        next.Start(end == Crash ? null : handover);
        return next;
    }

    private async Task<AgentHandover> RunAndHandOverAsync(StateDirectory state)
    {
        await using var daemon = Daemon(state, incarnation: 1);
        daemon.Start();
        WaitForStart(daemon, "web");
        var records = new StartedResources(StartedResources.FolderOf(_identity.AgentId));
        Wait.Until(() => records.ReadRuns().Count == records.Read().Count);
        var answer = daemon.Replacement.GivePlace();
        RealTime.Lower();
        Assert.True(answer.Ok, answer.Error);
        return JsonSerializer.Deserialize(answer.Text!, HandoverJson.Default.AgentHandover)!;
    }

    private AgentDaemon Daemon(StateDirectory state, ulong incarnation) =>
        new(new DaemonParts(state, _identity, incarnation, _kernel, new MemoryIpvs(), (_, _) => null, NullLoggerFactory.Instance));
}
