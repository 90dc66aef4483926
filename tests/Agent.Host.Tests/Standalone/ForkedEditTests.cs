using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>"Edit while a node is away" in docs/everyday.md.</summary>
public sealed class ForkedEditTests
{
    [RootFact]
    public void An_edit_without_quorum_loses_to_a_later_one_of_the_majority()
    {
        using var hosts = new AgentCluster(hosts: 3) { Observed = IPAddress.Parse("10.88.0.51") };
        var first = Init(hosts, nodes: 3);
        hosts.Network.Isolate(2);
        var alone = Apply(hosts, 2, first with { Description = "alone" }, "--without a --without c --allow none");
        var shop = new Group { Name = "shop", Resources = [new IpResource { Name = "shop", Address = "10.88.0.51", PrefixLength = 24 }] };
        Assert.DoesNotContain("provisional", Apply(hosts, 1, first with { Groups = [.. first.Groups, shop] }, "--without b"));
        hosts.Until(() => hosts.Owner is not null, "nobody answers for the new VIP");

        hosts.Network.Rejoin(2);
        hosts.Until(() => hosts.Network.Hosts.DistinctBy(host => hosts.Report(host).RevisionNumber).Count() == 1, "they stay apart");
        Assert.Contains("10.88.0.51", hosts.Command(2, "export"));
        hosts.WaitForStatus(2, "3 of 3 votes");
        Assert.Matches("critical: .*revision-replaced .*lost: .*/description", StatusWithLostEdit(hosts, 1));
        Assert.NotNull(hosts.Owner);
        Assert.DoesNotContain(hosts.Network.Hosts.SelectMany(host => hosts.Events(host, EventKind.GroupStopping)),
            e => e.Contains("shop"));
        Assert.Contains("provisional", alone);

        Apply(hosts, 1, first with { Groups = [.. first.Groups, shop] }, "--allow none");
        Assert.DoesNotContain(hosts.Report(2).Warnings, warning => NodeWarning.CodeOf(warning) == NodeWarning.RevisionReplaced);
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_replaced_half_is_dismissed_although_its_revision_number_is_higher()
    {
        using var hosts = new AgentCluster(hosts: 3);
        var first = Init(hosts, nodes: 2);
        PowerOff(hosts, 1);
        Apply(hosts, 2, first with { Description = "alone" }, "--without a");
        PowerOff(hosts, 2);
        hosts.Start(1);
        hosts.WaitForOwner(1);
        var successor = first.Nodes[1] with { Name = "c", Addresses = [first.Nodes[1].Addresses[0] with { Address = "10.88.1.3" }] };
        Apply(hosts, 1, first with { Nodes = [first.Nodes[0], successor] }, "--without b");
        Join(hosts, 3);
        hosts.WaitForStatus(3, "2 of 2 votes");

        hosts.Start(2);
        hosts.WaitForStatus(2, NodeWarning.Dismissed);
        hosts.WaitForStatus(1, "former-node b");
        Assert.Matches("critical: .*revision-replaced 6 .*/description", StatusWithLostEdit(hosts, 3));
        Assert.Contains("description: alone", hosts.Command(1, "export --revision 6"));
        PowerOff(hosts, 1);
        hosts.WaitForOwner(3);
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_removal_that_leaves_no_quorum_is_refused_and_its_remedy_works()
    {
        using var hosts = new AgentCluster(hosts: 3);
        var first = Init(hosts, nodes: 3);
        var alone = first with { Nodes = [first.Nodes[0]] };
        Assert.Contains("first set their votes to 0", Apply(hosts, 1, alone, "--allow stop", exitCode: 7));
        Apply(hosts, 1, first with { Nodes = [first.Nodes[0], .. first.Nodes.Skip(1).Select(node => node with { Votes = 0 })] }, "");
        hosts.WaitForStatus(1, "(1 of 1 vote");
        Apply(hosts, 1, alone, "--allow none");

        hosts.WaitForStatus(1, "1 of 1 vote");
        hosts.WaitForStatus(2, NodeWarning.PathUnusable);
        hosts.WaitForStatus(3, NodeWarning.PathUnusable);
        hosts.WaitForOwner(1);
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_returning_coordinator_stops_nothing_by_an_edit_that_loses()
    {
        using var hosts = new AgentCluster(hosts: 3);
        var first = Init(hosts, nodes: 3) with { Failback = new Failback() };
        hosts.Network.Isolate(1);
        var stopped = first with { Groups = [first.Groups[0] with { Disabled = true }] };
        Apply(hosts, 1, stopped, "--without b --without c --allow stop --no-wait");
        hosts.WaitForOwner(2);
        Apply(hosts, 2, first with { Description = "majority" }, "--without a");

        hosts.Network.Rejoin(1);
        hosts.WaitForStatus(1, NodeWarning.RevisionReplaced);
        hosts.Until(() => hosts.Report(2).Membership is { ViewInstalled: true, ViewMembers.Count: 3 }, "a does not return");
        Assert.Empty(hosts.Events(2, EventKind.GroupStopping));
        Assert.Equal(2, hosts.Owner);
    }

    private static ClusterTopology Init(AgentCluster hosts, int nodes)
    {
        hosts.Command(1, $"init --node a --vip 10.88.0.50/24 --peer b=10.88.1.2 {(nodes > 2 ? "--peer c=10.88.1.3" : "")}");
        hosts.Start(1);
        hosts.WaitForStatus(1, "b DOWN");
        for (var host = 2; host <= nodes; host++)
            Join(hosts, host);
        hosts.WaitForStatus(1, $"{nodes} of {nodes} votes");
        hosts.Until(() => hosts.Events(1, EventKind.GroupStarted).Count > 0, "the VIP does not start");
        return CanonicalJson.ReadStored(Host.State.StateDirectory.Open(hosts.StateOf(1)).ReadRevision()!.Document);
    }

    private static void Join(AgentCluster hosts, int host)
    {
        hosts.Command(host, $"join < {hosts.StateOf(1)}/standalone/join-secret");
        hosts.Start(host);
    }

    /// <summary>A node asks a peer for its warnings only once it hears that peer, which may be a heartbeat after the others do.</summary>
    private static string StatusWithLostEdit(AgentCluster hosts, int host)
    {
        var status = "";
        hosts.Until(() => (status = hosts.Command(host, "status")).Contains(NodeWarning.RevisionReplaced), "no lost edit is shown");
        return status;
    }

    private static void PowerOff(AgentCluster hosts, int host)
    {
        hosts.Kill(host);
        hosts.Network.Reboot(host);
    }

    private static string Apply(AgentCluster hosts, int host, ClusterTopology topology, string flags, int exitCode = 0)
    {
        File.WriteAllText(hosts.PathOf("edit.json"), CanonicalJson.Write(topology));
        return hosts.Command(host, $"apply -f {hosts.PathOf("edit.json")} {flags}", exitCode);
    }
}
