using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Heartbeat;

/// <summary>Every kind of path between two hosts of their own.</summary>
public sealed class UdpPathTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static readonly Node[] Nodes = [NodeOf("a", 1), NodeOf("b", 2)];

    private static readonly HeartbeatPath[] Paths =
    [
        new() { Name = "four", Kind = PathKind.Unicast },
        new() { Name = "six", Kind = PathKind.Unicast, Interface = "eth0" },
        new() { Name = "all", Kind = PathKind.Broadcast, Interface = "eth0" },
        new() { Name = "near", Kind = PathKind.Broadcast, Network = "10.99.0.0", Port = 695 },
        new() { Name = "group", Kind = PathKind.Multicast, Interface = "eth0", MulticastGroup = "239.255.0.1" },
        new() { Name = "group6", Kind = PathKind.Multicast, Interface = "eth0", MulticastGroup = "ff02::694" },
    ];

    [RootFact]
    public void Packets_arrive_by_unicast_broadcast_and_multicast_of_both_families_on_one_port()
    {
        using var hosts = new TwoHosts();
        var here = hosts.Node.Run(() => Array.ConvertAll(Paths, path => UdpPath.Open(path, "a", Nodes)));
        var there = hosts.Client.Run(() => Array.ConvertAll(Paths, path => UdpPath.Open(path, "b", Nodes)));
        for (byte i = 0; i < Paths.Length; i++)
        {
            var buffer = new byte[16];
            var length = Reception.Nothing;
            Assert.True(
                SpinWait.SpinUntil(() => here[i].Send([i, i]) >= 0 && (length = there[i].Receive(buffer)) != Reception.Nothing, Patience),
                $"nothing came by {Paths[i].Name}");
            Assert.Equal([i, i], buffer[..length]);
            if (Paths[i].Kind != PathKind.Broadcast) // the kernel brings those back to their sender
                Assert.Equal(Reception.Nothing, here[i].Receive(buffer));
        }

        foreach (var path in (UdpPath[])[.. here, .. there])
            path.Dispose();
    }

    [RootFact]
    public void A_path_on_a_network_that_no_interface_has_says_so()
    {
        using var hosts = new TwoHosts();
        var path = new HeartbeatPath { Name = "far", Kind = PathKind.Broadcast, Network = "198.51.100.0" };
        var refusal = hosts.Node.Run(() => Assert.Throws<System.Net.Sockets.SocketException>(() => UdpPath.Open(path, "a", Nodes)));
        Assert.Contains("no interface is on the network of 198.51.100.0", refusal.Message, StringComparison.Ordinal);
    }

    [RootFact]
    public void A_missing_interface_is_named_unless_the_node_is_not_on_that_path()
    {
        using var hosts = new TwoHosts();
        var topology = new ClusterTopology
        {
            Name = "pair",
            Nodes = [Nodes[0] with { Interfaces = new Dictionary<string, string> { ["eth7"] = "none", ["ttyS77"] = "none" } }, Nodes[1]],
            Paths =
            [
                new() { Name = "off", Kind = PathKind.Broadcast, Interface = "eth7" },
                new() { Name = "line", Kind = PathKind.Serial, Device = "/dev/ttyS77" },
                new() { Name = "all", Kind = PathKind.Broadcast, Interface = "eth8" },
                new() { Name = "six", Kind = PathKind.Unicast, Interface = "eth8" },
                Paths[0],
            ],
        };

        var warnings = hosts.Node.Run(() =>
        {
            using var waiter = new EventLoopWaiter(capacity: 8);
            using var paths = new PathSet("a", waiter, new AgentCounters(), NullLogger<PathSet>.Instance);
            paths.Apply(LocalInterfaces.On(topology, "a"), LeaseClock.Now);
            return paths.Warnings;
        });

        Assert.Equal(["path-unusable all: there is no interface eth8", "path-unusable six: there is no interface eth8"], warnings);
    }

    [RootFact]
    public void An_interface_that_is_down_is_logged_once_and_so_is_its_return()
    {
        using var hosts = new TwoHosts();
        var log = new PathLog();
        var gate = new PacketGate(Guid.Empty, new HybridClock(TimeProvider.System), new AgentCounters());
        gate.Use(Samples.Keys());
        gate.Encode([1]);
        using var waiter = new EventLoopWaiter(capacity: 8);
        using var paths = new PathSet("a", waiter, new AgentCounters(), log);
        hosts.Node.Run(() => paths.Apply(new ClusterTopology { Name = "pair", Nodes = Nodes, Paths = [Paths[0]] }, LeaseClock.Now));

        Tool.Ip(hosts.NodeName, "link set eth0 down");
        hosts.Node.Run(SendAndRetry);
        Assert.Equal(["heartbeat path four is open", "heartbeat path four cannot be used"], log.Lines.Select(line => line.Split(':')[0]));

        Tool.Ip(hosts.NodeName, "link set eth0 up");
        hosts.Node.Run(SendAndRetry);
        Assert.Equal(["heartbeat path four is open"], log.Lines.Skip(2));

        void SendAndRetry()
        {
            for (var heartbeat = 0; heartbeat < 20; heartbeat++)
            {
                paths.Send(gate, new byte[PacketGate.BufferLength]);
                paths.OpenMissing(LeaseClock.Now);
            }
        }
    }

    private static Node NodeOf(string name, int host) =>
        new() { Name = name, Addresses = [new NodeAddress("four", $"10.99.0.{host}"), new NodeAddress("six", $"fd99::{host}")] };

    private sealed class PathLog : ILogger<PathSet>
    {
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Add(formatter(state, exception));
    }
}
