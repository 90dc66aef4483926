using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Directing;

public sealed class LostNodesTests
{
    private static readonly TimeSpan Deadtime = TimeSpan.FromSeconds(2);
    private static readonly Instant Start = new(TimeSpan.TicksPerHour);

    private static readonly ClusterTopology Topology = new()
    {
        Name = "t",
        Nodes = [new() { Name = "a", Addresses = [new("hb", "198.51.100.1"), new("lan", "192.0.2.1")] },
            new() { Name = "b" }, new() { Name = "c" }],
        Groups = [new Group { Name = "g", Resources = [new DirectorResource { Name = "d" }] }],
        VirtualServices =
        [
            new VirtualService
            {
                Name = "web", Group = "g", Address = "192.0.2.100", Port = 80,
                RealServers =
                    [new() { Address = "192.0.2.1" }, new() { Address = "192.0.2.2", Name = "b" }, new() { Address = "192.0.2.3" }],
            },
        ],
    };

    private readonly LostNodes _lost = new();

    public LostNodesTests() => _lost.Hear([], Deadtime, Start - Deadtime);

    private string Suspects => string.Join(' ', _lost.Servers(Topology, new DeclaredServices(Topology))
        .Select(s => s.Key.Server + (s.Value.Certain ? "" : "?")));

    [Theory]
    [InlineData("a", 2_000.0, "192.0.2.1:80")]
    [InlineData("b", 2_000.0, "192.0.2.2:80")]
    [InlineData("c", 2_000.0, "192.0.2.3:80?")]
    [InlineData("c", null, "")]
    public void Servers_are_found_by_address_by_name_or_as_a_guess(string node, double? silence, string expected)
    {
        Assert.True(_lost.Hear([new PeerReport { Node = node, LastHeardMs = silence }], Deadtime, Start));
        Assert.Equal(expected, Suspects);
    }

    [Fact]
    public void A_node_is_lost_after_deadtime_even_while_the_membership_still_waits_for_it()
    {
        Assert.True(_lost.Hear([new PeerReport { Node = "a", Up = true, LastHeardMs = 2_001 }], Deadtime, Start));
        Assert.Equal("192.0.2.1:80", Suspects);
    }

    [Fact]
    public void A_starting_agent_listens_for_deadtime_before_it_suspects_anyone()
    {
        var starting = new LostNodes();
        PeerReport[] unheard = [new() { Node = "a" }];
        Assert.False(starting.Hear(unheard, Deadtime, Start));
        Assert.True(starting.Hear(unheard, Deadtime, Start + Deadtime));
    }

    [Fact]
    public void A_takeover_does_not_wait_for_the_report_of_the_loss()
    {
        PeerReport[] peers = [new() { Node = "a", Up = true, LastHeardMs = 1_950 }, new() { Node = "b", Up = true, LastHeardMs = 300 }];
        Assert.False(_lost.Hear(peers, Deadtime, Start));
        Assert.True(_lost.Anticipate(Deadtime, Start + TimeSpan.FromMilliseconds(60)));
        Assert.Equal("192.0.2.1:80", Suspects);
    }
}
