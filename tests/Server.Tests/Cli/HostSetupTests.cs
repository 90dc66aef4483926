using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.HostSetup;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>Which host gets which lines. The tests of the LVS guide run them.</summary>
public sealed class HostSetupTests
{
    private const string Direct = "add service 80 --server web1=192.0.2.21";
    private const string Nat = "add service 21 --server ftp1=198.51.100.21 --forwarding nat";
    private const string Tunnel = "add service 80 --server web1=203.0.113.21 --forwarding tun";

    [Theory]
    [InlineData("lb1", "firewalld", "-4 192.0.2.100)\")\nadd --zone=\"$zone\" --add-port=80/tcp\n", "lvs-real-server", Direct)]
    [InlineData("lb1", "ufw", "-A PREROUTING -d 192.0.2.100 -j CT --notrack", "firewall-cmd", Direct)]
    [InlineData("192.0.2.21", "nftables", "ip address replace 192.0.2.100/32 dev lo", "694", Direct)]
    [InlineData("web1", "firewalld", "--add-port=80/tcp --add-port=8081/tcp", "notrack", Direct, "add check 8081")]
    [InlineData("web1", "firewalld", "--add-port=694/udp --add-port=80/tcp", "lvs-real-server", Direct, "add node web1=192.0.2.21")]
    [InlineData("w", "ufw", "ufw allow 694/udp", "80", Direct, "add node w=192.0.2.30 --role witness")]
    [InlineData("lb1", "firewalld", "/groups/vip/resources/ipvs/conntrack=true", "notrack", Nat)]
    [InlineData("lb1", "firewalld", "Give NAT a VIP of its own", "notrack", Direct, Nat)]
    [InlineData("ftp1", "firewalld", "--add-port=21/tcp\nadd --zone=\"$zone\" --add-service=ftp\n", "lvs-real-server", Nat)]
    [InlineData("web1", "firewalld", "source address=192.0.2.12 protocol value=4", "dev lo", Tunnel)]
    [InlineData("web1", "none", "tunl0.rp_filter = 2\nEOF", "sysctl -w", Tunnel)]
    [InlineData("web1", "firewalld", "zone=$(zone_of 'tunl0')\nadd --zone=\"$zone\" --add-port=80/tcp\n", "694", Tunnel)]
    [InlineData("web1", "none", "192.0.2.100/32 dev tunl0", "firewall-cmd", Tunnel)]
    public async Task A_host_gets_only_what_it_needs(string host, string firewall, string needed, string absent, params string[] edits)
    {
        var cluster = await EditedCluster.PairAfterAsync(edits);
        var script = string.Join('\n', HostSetupVerb.Script(cluster.Topology, host, firewall));
        Assert.Contains(needed, script, StringComparison.Ordinal);
        Assert.DoesNotContain(absent, script, StringComparison.Ordinal);
        Assert.DoesNotMatch("--reload|ufw reload", script);
    }

    [Fact]
    public async Task An_unknown_host_gets_the_choices()
    {
        var cluster = await EditedCluster.PairAfterAsync(Direct);
        var refusal = Assert.Throws<CliException>(() => HostSetupVerb.Script(cluster.Topology, "web9", "ufw"));
        Assert.EndsWith("The cluster has: lb1, lb2, web1.", refusal.Message, StringComparison.Ordinal);
    }
}
