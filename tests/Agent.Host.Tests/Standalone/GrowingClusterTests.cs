using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>init without a file: on a first node alone, before its peers, and as a load balancer.</summary>
[Trait("Suite", "extended")]
public sealed class GrowingClusterTests : IDisposable
{
    private readonly ServingPair _hosts = new(ipv6: false);

    private string Secret => $"{_hosts.StateOf(1)}/standalone/join-secret";

    private ClusterTopology Stored => CanonicalJson.Read(StateDirectory.Open(_hosts.StateOf(1)).ReadRevision()!.Document);

    [RootFact]
    public async Task A_first_node_serves_alone_and_others_add_themselves_while_a_client_stays_connected()
    {
        Assert.Contains("join --add < FILE", _hosts.Command(1, $"init --node a --vip {_hosts.Service}/24"));
        _hosts.Start(1);
        _hosts.WaitForServer(1);
        using var grown = new CancellationTokenSource();
        var client = Task.Run(() =>
        {
            while (!grown.IsCancellationRequested)
                Assert.Equal(1, _hosts.Session(requests: 5, timeoutMs: 1_000));
        });

        Assert.Contains("Give --add", _hosts.Command(2, $"join --node b < {Secret}", exitCode: 1));
        Assert.Contains("The name a is taken", _hosts.Command(2, $"join --add --node a < {Secret}", exitCode: 1));
        Assert.Contains("split-brain", Add(2));
        Assert.Equal(QuorumPolicy.TwoNode, Stored.Quorum.Policy);
        Add(3);
        Assert.Equal(QuorumPolicy.Majority, Stored.Quorum.Policy);
        await grown.CancelAsync();
        await client;

        _hosts.Kill(1);
        _hosts.Until(() => _hosts.Session(requests: 1, timeoutMs: 200) > 1, "no added node takes the VIP");
    }

    [RootFact]
    public void Init_says_how_many_peers_must_join() => Assert.Contains("Nothing starts until 1 of the other nodes has joined",
        _hosts.Command(1, $"init --node a --vip {_hosts.Service}/24 --peer b={_hosts.Address(2)} --peer c={_hosts.Address(3)}"));

    [RootFact]
    public void Init_resolves_the_names_of_a_load_balancer_and_its_servers()
    {
        File.WriteAllText(_hosts.PathOf("hosts"), "10.88.0.2 b\n10.88.0.3 web1\n127.0.1.1 local\n");

        Assert.Contains("local=ADDRESS", InitWithNames("--peer local"));
        Assert.Contains("needs --vip, --port and --server", InitWithNames("--peer b --port 80"));
        Assert.Contains("This host is a", InitWithNames("--peer b --port 80 --server web1 --server 10.88.0.22 --check /health"));

        Assert.Equal("10.88.0.2", Stored.Nodes[1].Addresses[0].Address);
        Assert.IsType<DirectorResource>(Stored.Groups[0].Resources[^1]);
        var service = Assert.Single(Stored.VirtualServices);
        Assert.Equal(["web1 10.88.0.3", " 10.88.0.22"], service.RealServers.Select(server => $"{server.Name} {server.Address}"));
        Assert.Equal(("http", 80, "/health"), (service.Name, service.Port, service.Check.Request));
    }

    public void Dispose() => _hosts.Dispose();

    private string InitWithNames(string flags) => _hosts.Run(1,
        $"unshare --mount sh -c 'mount --bind {_hosts.PathOf("hosts")} /etc/hosts; {string.Join(' ', AgentProgram.Command)} "
        + $"init --node a --vip {_hosts.Service}/24 {flags} --state-dir {_hosts.StateOf(1)}' 2>&1 || true");

    private string Add(int host)
    {
        var printed = _hosts.Command(host, $"join --add --node {AgentCluster.NameOf(host)} < {Secret}");
        _hosts.Start(host);
        // A new host counts by its own revision until it hears of the agreed votes, so only the first host shows that they have changed.
        foreach (var member in Enumerable.Range(1, host))
            _hosts.WaitForStatus(member, $"{host} of {host} votes");
        return printed;
    }
}
