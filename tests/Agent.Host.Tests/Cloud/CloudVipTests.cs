using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Cloud;

/// <summary>examples/cloud.yaml with real agents. The cloud is a file that names the address's host.</summary>
[Trait("Suite", "extended")]
public sealed class CloudVipTests : IDisposable
{
    private readonly AgentCluster _cluster = new(hosts: 3);

    private string Target => File.ReadAllText(_cluster.PathOf("target")).Trim();

    public void Dispose() => _cluster.Dispose();

    [RootFact]
    public void The_probe_port_follows_the_lease_and_a_taken_port_stops_nothing()
    {
        using var there = new NamespaceThread(_cluster.Network.Host(2));
        using var rival = there.Run(() => new Socket(SocketType.Stream, ProtocolType.Tcp));
        rival.Bind(new IPEndPoint(IPAddress.IPv6Any, 61_000));
        rival.Listen();
        Start();
        _cluster.Until(() => Probe(1) == "1 200", "the owner does not answer the probe");
        _cluster.Run(1, "nft list ruleset | nft --check -f -");

        Tool.Signal(_cluster[1], "STOP");
        _cluster.WaitForOwner(2);
        Assert.Equal("0 000", Probe(1));
        _cluster.WaitForStatus(2, "The load balancer cannot find balanced on node2");
        rival.Dispose();
        _cluster.Until(() => Probe(2) == "1 200", "the freed port stays closed");

        Tool.Signal(_cluster[1], "CONT");
        _cluster.WaitForStatus(2, "(3 of 3 votes");
        _cluster.Order(2, "standby");
        _cluster.Until(() => Probe(1) == "1 200", "the probe port does not move");
        Assert.Equal("0 000", Probe(2));
    }

    [RootFact]
    public void A_late_call_is_corrected_and_a_failing_API_moves_nothing()
    {
        _cluster.Run(4, "ip address add 10.9.0.1/32 dev eth0"); // a cloud's network answers ARP for any address
        Start();
        _cluster.Until(() => Target == "1", "the owner does not attach");
        File.WriteAllText(_cluster.PathOf("target"), "2");
        _cluster.Until(() => Target == "1" && IsReady(1), "the late call is not corrected");

        SetFault("echo \"denied $1\" >&2; exit 1");
        _cluster.WaitForStatus(1, "cannot check that 10.9.0.1 is still attached: exit status 1: denied");
        Assert.DoesNotContain("s3cr3t", _cluster.Ask(1, "report"), StringComparison.Ordinal);
        SetFault("sleep 60");
        _cluster.WaitForStatus(1, "took longer than");
        Assert.Empty(_cluster.Events(1, EventKind.GroupStopping));

        _cluster.Order(1, "standby");
        _cluster.WaitForStatus(2, "node2 cannot attach 10.9.0.1");
        SetFault("");
        _cluster.Until(() => Target == "2" && IsReady(2), "no retry");
        Assert.Null(_cluster.Report(1).Cloud);
        Assert.Empty(_cluster.Events(1, EventKind.DuplicateAddress));
    }

    private bool IsReady(int host) => _cluster.TryReport(host)?.Cloud?.All(cloud => cloud.State == CloudState.Ready) == true;

    private void SetFault(string line) => File.WriteAllText(_cluster.PathOf("fault"), line);

    /// <summary>Whether the TCP handshake succeeded, and the HTTP status.</summary>
    private string Probe(int host) =>
        _cluster.Run(4, $"curl -s --noproxy '*' -m 1 -w '%{{num_connects}} %{{http_code}}' http://10.88.0.{host}:61000/ || true");

    private void Start()
    {
        SetFault("");
        File.WriteAllText(_cluster.PathOf("target"), "");
        File.WriteAllText(_cluster.PathOf("api"), """
            cd "$(dirname "$0")"; . ./fault
            if [ "$2 $3" = "attach 10.9.0.1" ]; then echo "$HOST" >target; else [ "$(cat target)" = "$HOST" ] || exit 3; fi
            """);
        var example = Examples.Read("cloud");
        var attached = (IpResource)example.Groups[1].Resources[0] with
        {
            Attach = ["/bin/sh", _cluster.PathOf("api"), "--password=s3cr3t-word"],
            StartTimeoutMs = 2_000,
            MonitorIntervalMs = 200,
            MonitorTimeoutMs = 2_000,
        };
        _cluster.Wrapper = host => ["env", $"HOST={host}"];
        _cluster.StartAll(example with { Groups = [example.Groups[0], example.Groups[1] with { Resources = [attached] }] });
        _cluster.WaitForOwner(1);
    }
}
