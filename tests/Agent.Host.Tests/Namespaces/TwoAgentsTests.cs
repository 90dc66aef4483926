using System.Diagnostics;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>The agents of two clusters in one network namespace. The second cluster only lends its state directory and logs.</summary>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed class TwoAgentsTests : IDisposable
{
    private const string SecondVip = "10.88.0.51";

    private readonly LabCluster _first = new(new LabPlan(Hosts: 1, KeepaliveMs: 500, DeadtimeMs: 5_000));
    private readonly AgentCluster _second = new(hosts: 1);

    public TwoAgentsTests()
    {
        _second.Wrapper = _ => ["ip", "netns", "exec", _first.Network.Host(1)];
        _first.WaitForOwner(1);
    }

    private string Filter => _first.Run(1, "nft -a list tables; nft list set inet clusterportal held4");

    [RootFact]
    public void The_second_agent_serves_without_the_filter_and_says_so()
    {
        var filter = Filter;
        _second.StartAll(SecondCluster([AgentCluster.NodeOf(1)], new Quorum()));
        _second.WaitForStatus(1, NodeWarning.GateShared);
        _second.Until(() => _first.Run(1, "ip address").Contains(SecondVip, StringComparison.Ordinal), "the second VIP does not start");

        _first.Order(1, "restart");
        _first.WaitForStarts(1, 3);
        Assert.DoesNotContain(NodeWarning.GateShared, _first.Report(1).Warnings);

        Tool.Signal(_second[1], "TERM");
        Assert.True(_second[1].WaitForExit(TimeSpan.FromMinutes(2)));
        var restoration = _second.Run(1, $"ip netns exec {_first.Network.Host(1)} {string.Join(' ', AgentProgram.Command)} "
            + $"restore-host --state-dir {_second.StateOf(1)} 2>&1");
        Assert.Contains("another agent on this host uses it", restoration, StringComparison.Ordinal);
        Assert.Equal(filter, Filter);
        Assert.Empty(_first.Events(1, EventKind.GateRestored));
    }

    [RootFact]
    public void A_witness_leaves_the_filter_of_a_killed_agent_alone()
    {
        var filter = Filter;
        _first.Kill(1);
        Node[] nodes = [AgentCluster.NodeOf(1), AgentCluster.NodeOf(2), AgentCluster.NodeOf(3)];
        nodes[2] = nodes[2] with { Addresses = nodes[0].Addresses };
        nodes[0] = nodes[0] with { Addresses = AgentCluster.NodeOf(3).Addresses };
        _second.Enrol(1, "c", SecondCluster(nodes, new Quorum { Policy = QuorumPolicy.Witness, Witness = "c" }));
        _second.Start(1);
        _second.Until(() => _second.TryReport(1)?.Membership is not null, "the witness does not start");
        Assert.Equal(filter, Filter);
    }

    [RootFact]
    public void An_ordinary_user_cannot_claim_the_filter()
    {
        _first.Kill(1);
        const string listen = "import socket, sys; s = socket.socket(socket.AF_UNIX); s.bind('\\0clusterportal-filter/0:0:0/0'); "
            + "s.listen(); print(flush=True); sys.stdin.read()";
        string[] asNobody = ["netns", "exec", _first.Network.Host(1), "setpriv", "--reuid", "65534", "/usr/bin/python3", "-c", listen];
        var start = new ProcessStartInfo("ip", asNobody)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var squatter = Process.Start(start)!;
        Assert.NotNull(squatter.StandardOutput.ReadLine());
        using var thread = new NamespaceThread(_first.Network.Host(1));
        using var claim = new FilterClaim(_first.StateOf(1));
        Assert.True(thread.Run(claim.TryTake));
        squatter.StandardInput.Close();
    }

    public void Dispose()
    {
        _second.Dispose();
        _first.Dispose();
    }

    private static ClusterTopology SecondCluster(Node[] nodes, Quorum quorum) => new()
    {
        Name = "lab",
        Timing = new Timing { KeepaliveMs = 500, WarntimeMs = 2_000, DeadtimeMs = 5_000, InitdeadMs = 10_000 },
        Quorum = quorum,
        Nodes = nodes,
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1", Port = 695 }],
        Groups = [new Group { Name = "second", Resources = [new IpResource { Name = "ip", Address = SecondVip }] }],
    };
}
