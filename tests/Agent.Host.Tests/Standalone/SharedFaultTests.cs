using ClusterPortal.Agent.Host.Tests.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>Faults that both nodes of a pair have at once.</summary>
[Trait("Suite", "soak")]
public sealed class SharedFaultTests : IDisposable
{
    private readonly AgentCluster _pair = new(hosts: 2);

    [RootFact]
    public void An_idle_connection_outlasts_a_check_that_fails_on_both_nodes()
    {
        Start();
        using var traffic = new ClientTraffic(_pair.Network, _pair.Network.Client);
        File.WriteAllText(_pair.PathOf("b"), "1");
        _pair.WaitForStatus(2, "failing");
        File.WriteAllText(_pair.PathOf("a"), "1");
        _pair.Until(() => !Holds(1), "a keeps the VIP");

        File.Delete(_pair.PathOf("b"));
        _pair.WaitForStatus(2, "passing");
        File.Delete(_pair.PathOf("a"));
        _pair.Until(() => Holds(1) || Holds(2), "the VIP does not return");
        traffic.AssertConnected();
    }

    [RootFact]
    public void It_also_does_when_the_owner_notices_first()
    {
        // Each failed check leaves a line. The owner's fails once the standby's has, and reaches its verdict first.
        var fault = _pair.PathOf("fault");
        Start(
            new ScriptCondition { Name = "a", Nodes = ["a"], IntervalMs = 500, Fall = 2, Command = ["test", "!", "-s", fault] },
            new ScriptCondition
            {
                Name = "b",
                Nodes = ["b"],
                IntervalMs = 2_000,
                Fall = 2,
                Command = ["sh", "-c", $"test ! -e {fault} || ! echo >>{fault}"],
            });
        using var traffic = new ClientTraffic(_pair.Network, _pair.Network.Client);
        File.WriteAllText(fault, "");
        _pair.Until(() => _pair.Report(2).Conditions.Any(one => one.RulesOut) && !Holds(1) && !Holds(2), "the VIP does not stop");

        File.Delete(fault);
        _pair.Until(() => Holds(1) || Holds(2), "the VIP does not return");
        Assert.DoesNotContain("b", Started(), StringComparer.Ordinal);
        traffic.AssertConnected();
    }

    [RootFact]
    public void After_a_split_the_start_hook_of_the_remaining_owner_runs_last()
    {
        Start();
        _pair.Network.Isolate(2);
        _pair.Until(() => Started() is ["a", "b"], "b does not start");
        _pair.Network.Rejoin(2);
        _pair.Until(() => Holds(1) && !Holds(2) && Started() is ["a", "b", "a"], "a's hook has not run again");
    }

    public void Dispose() => _pair.Dispose();

    private string[] Started() => File.ReadAllLines(_pair.PathOf("started"));

    private bool Holds(int host) => _pair.Run(host, "ip -o address").Contains($" {AgentCluster.Vip}/", StringComparison.Ordinal);

    private void Start() => Start([.. _pair.Network.Hosts.Select(AgentCluster.NameOf)
        .Select(node => new FileCondition { Name = node, Path = _pair.PathOf(node), Nodes = [node] })]);

    private void Start(params NodeCondition[] conditions)
    {
        File.WriteAllText(_pair.PathOf("started"), "");
        var web = new Group
        {
            Name = "web",
            Resources = [new IpResource { Name = "ip", Address = AgentCluster.Vip.ToString() }],
            Conditions = conditions,
            Notify = [new() { On = NotifyEvent.Start, Command = ["sh", "-c", $"echo $CLUSTERPORTAL_NODE >>{_pair.PathOf("started")}"] }],
        };
        _pair.StartAll(new()
        {
            Name = "lab",
            Quorum = new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
            Nodes = [.. _pair.Network.Hosts.Select(AgentCluster.NodeOf)],
            Paths = [new() { Name = "direct", Kind = PathKind.Unicast }],
            Groups = [web],
        });
        _pair.WaitForStatus(2, "2 of 2 votes");
        _pair.Until(() => Started() is ["a"], "a does not start");
    }
}
