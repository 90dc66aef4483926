using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Cloud;

/// <summary>examples/cloud.yaml on the addresses and routes that each provider gives a guest. The fourth host is the gateway.</summary>
[Trait("Suite", "soak")]
public sealed class GuestNetworkTests
{
    private const int Gateway = 4;
    private const string Subnet = "ip route add default via 10.88.0.254";
    private const string HostOnly = "ip -4 address flush dev eth0; ip address add 10.88.0.$N/32 dev eth0; ";

    /// <summary>Google's guest agent adds a local route for the load balancer's address on every backend.</summary>
    private const string Google = HostOnly + "ip route add 10.88.0.254 dev eth0; ip route add 10.88.0.0/24 via 10.88.0.254; "
        + Subnet + "; ip route add local 10.88.0.50 dev eth0 proto 66";

    private const string Hetzner = HostOnly + "ip route add 172.31.1.1 dev eth0; ip route add default via 172.31.1.1";

    [RootFact]
    public void On_Google_a_guest_reaches_its_subnet_through_the_gateway() => ServeAndMove("balanced", "10.88.0.50", Google);

    [RootFact]
    public void On_Azure_a_public_frontend_is_outside_the_subnet() => ServeAndMove("balanced", "203.0.113.7", Subnet);

    [RootFact]
    public void On_AWS_the_VIP_is_outside_the_VPC() => ServeAndMove("attached", "10.9.0.1", Subnet);

    [RootFact]
    public void On_Hetzner_a_guest_has_no_subnet() => ServeAndMove("attached", "203.0.113.7", Hetzner);

    private static void ServeAndMove(string name, string address, string network)
    {
        using var cluster = new AgentCluster(hosts: 3) { Wrapper = host => ["env", $"HOST={host}"] };
        cluster.Run(Gateway, "ip address add 10.88.0.254/24 dev eth0; ip address add 172.31.1.1/32 dev eth0; cd /proc/sys/net/ipv4; "
            + "echo 1 >ip_forward; echo 0 >conf/all/send_redirects; echo 0 >conf/eth0/send_redirects");
        foreach (var host in cluster.Network.Hosts)
            cluster.Run(host, $"set -e; N={host}; {network}");
        var (example, target) = (Examples.Read("cloud"), cluster.PathOf("target"));
        File.WriteAllText(target, "");
        var group = example.Groups.Single(one => one.Name == name);
        var vip = (IpResource)group.Resources[0] with { Address = address };
        string[] api = ["/bin/sh", "-c", "if [ $1 = attach ]; then echo $HOST >$0; else grep -q $HOST $0 || exit 3; fi", target];
        cluster.StartAll(example with { Groups = [group with { Resources = [vip.Attach is null ? vip : vip with { Attach = api }] }] });

        AssertServed(1);
        cluster.Order(1, "standby");
        AssertServed(2);

        void AssertServed(int owner)
        {
            cluster.Run(Gateway, $"ip route replace {address} via 10.88.0.{owner}");
            cluster.Until(() => cluster.TryReport(owner) is { Cloud: [{ State: CloudState.Ready }] } report && report.Runs(name),
                $"the cloud does not find host {owner}");
            cluster.Run(Gateway, group.ProbePort is { } port ? $"curl -fs --noproxy '*' -m 60 http://{address}:{port}/"
                : $"grep -q {owner} {target} && ping -c 1 -w 60 {address}");
            cluster.Until(() => !cluster.Ask(owner, "status").Contains("critical", StringComparison.Ordinal), "a critical problem stays");
        }
    }
}
