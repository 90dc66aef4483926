using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Heartbeat;

public sealed class PathWiresTests
{
    private static readonly Link[] Links = [LinkOf(2, "eth0"), LinkOf(3, "eth1"), LinkOf(4, "eth1.10", lower: 3)];
    private static readonly InterfaceAddress[] Addresses = [new("eth1.10", IPAddress.Parse("10.0.0.1"), 24)];

    [Theory]
    [InlineData("eth0", "eth1")]
    [InlineData("eth0", "eth1.10")]
    [InlineData("eth0", null)]
    [InlineData("eth7", "eth8")]
    public void Paths_on_wires_of_their_own_are_well(string one, string? other) => Assert.Empty(Warnings(one, other));

    [Theory]
    [InlineData("eth0", "eth0", "eth0")]
    [InlineData("eth1", "eth1.10", "eth1")]
    [InlineData("eth1", null, "eth1")] // its address lies on the VLAN
    public void Paths_on_one_wire_are_told(string one, string? other, string wire) =>
        Assert.Equal([$"paths-share-wire {wire}: x, y"], Warnings(one, other));

    private static IReadOnlyList<string> Warnings(string one, string? other) => PathWires.Warnings(
        new ClusterTopology
        {
            Name = "lab",
            Nodes = [new Node { Name = "a", Addresses = [new NodeAddress("y", "10.0.0.1")] }],
            Paths =
            [
                new HeartbeatPath { Name = "x", Kind = PathKind.Broadcast, Interface = one },
                new HeartbeatPath { Name = "y", Kind = PathKind.Unicast, Interface = other },
                new HeartbeatPath { Name = "com", Kind = PathKind.Serial, Device = "/dev/ttyS0" },
            ],
        },
        "a",
        Links,
        Addresses);

    private static Link LinkOf(int index, string name, int lower = 0) => new(index, name, PhysicalAddress.None, Up: true, Carrier: true, Loopback: false, lower);
}
