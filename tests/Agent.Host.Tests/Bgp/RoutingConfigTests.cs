using ClusterPortal.Agent.Host.Vips.Bgp;

namespace ClusterPortal.Agent.Host.Tests.Bgp;

[Trait("Suite", "both")]
public sealed class RoutingConfigTests
{
    [Theory]
    [InlineData("router bgp 1\nredistribute connected", "route-map clusterportal-ipv4 permit 30\nexit")]
    [InlineData("route-map A deny 10\r\nrouter bgp 1\r\n\taddress-family ipv6\r\nredistribute connected route-map A\r\n",
        "route-map clusterportal-ipv6 permit 30\n call A\n")]
    [InlineData("router bgp 1\n redistribute connected route-map metric metric 7", "connected metric 7 route-map clusterportal-ipv4")]
    public void Other_connected_routes_keep_their_rule(string existing, string expected) =>
        Assert.Contains(expected, Additions(existing), StringComparison.Ordinal);

    [Theory]
    [InlineData("router bgp 1\nrouter ospf\n redistribute connected")]
    [InlineData("router bgp 1\nrouter bgp 1 vrf red\n address-family ipv4 unicast\n  redistribute connected")]
    [InlineData("router bgp 1\n ! redistribute connected")]
    [InlineData("router bgp 1\n redistribute connected route-map MISSING")]
    [InlineData("route-map clusterportal permit 10\nrouter bgp 1\n redistribute connected route-map clusterportal")]
    public void Routes_that_were_not_announced_stay_so(string existing) =>
        Assert.DoesNotContain("permit 30", Additions(existing), StringComparison.Ordinal);

    [Fact]
    public void The_command_names_what_it_leaves_to_the_user_and_no_password()
    {
        var printed = Print("router bgp 2\n neighbor tor password hush\n neighbor tor prefix-list OWN out\n network 192.0.2.1/32\n");
        Assert.Matches("Correct --as.\n! .*: neighbor tor prefix-list OWN out\n! .*: network 192.0.2.1/32\n", printed);
        Assert.DoesNotContain("hush", printed, StringComparison.Ordinal);
        Assert.Contains("has no \"router bgp\"",
            Assert.Throws<InvalidOperationException>(() => Print("")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.1", true)]
    [InlineData("203.0.113.77", false)]
    public void Only_a_file_for_this_host_states_its_forwarding(string id, bool isStated) => Assert.Equal(isStated,
        Tool.Run("env",
            [.. AgentProgram.Command, .. $"routing-config frr --as 1 --peer-as 2 --peer 192.0.2.1 --router-id {id}".Split(' ')])
            .Contains("ip forwarding", StringComparison.Ordinal));

    private static string Print(string existing) => Tool.Feed(existing, "env",
        [.. AgentProgram.Command, "routing-config", "frr", "--as", "1", "--existing", "/dev/stdin"]);

    private static string Additions(string existing) =>
        string.Join('\n', new DaemonConfig(1, 0, [], null, bfd: true).FrrAdditions(new FrrConfiguration(existing)));
}
