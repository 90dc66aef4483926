using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Tests.Portal;
using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Agent.Host.Tests.State.AttributeCluster;

namespace ClusterPortal.Agent.Host.Tests.State;

/// <summary>A machine comes from a cluster that agreed on its voters in a later term and revision.</summary>
[Trait("Suite", "soak")]
public sealed class ReusedMachineTests
{
    [RootFact]
    public Task It_joins_without_stopping_the_cluster() => JoinAsync(storesAgain: false);

    [RootFact]
    public Task So_it_does_if_its_former_agent_stores_its_state_after_the_enrolment() => JoinAsync(storesAgain: true);

    private static async Task JoinAsync(bool storesAgain)
    {
        using var cluster = new AgentCluster(hosts: 4);
        UseElsewhere(cluster.StateOf(4));
        var (topology, machine) = (Directors(1, 2, 3, 4), StateDirectory.Open(cluster.StateOf(4)));
        foreach (var host in (int[])[1, 2, 3])
        {
            cluster.Enrol(host, AgentCluster.NameOf(host), topology);
            cluster.Start(host);
        }

        cluster.WaitForOwner(1);
        var member = StateDirectory.Open(cluster.StateOf(1));
        var (identity, keys, foreign) = (member.ReadIdentity()!, member.ReadKeyRing()!, machine.ReadCore()!);
        await using var portal = new FakePortal(cluster.PathOf("portal"))
        {
            Enrolled = new EnrollResponse(Guid.NewGuid(), identity.ClusterId, "lab", "d", identity.PortalKey, keys),
            Welcome = new AgentWelcome("lab", "d", keys, cluster.Revision, 0),
        };

        cluster.Command(4, $"enroll --replace --portal {portal.Address} --token once --node d");
        if (storesAgain)
            machine.WriteCore(foreign);
        cluster.Start(4);

        cluster.Until(() => cluster.Owner is null || cluster.Network.Hosts.All(host =>
            cluster.TryReport(host)?.Membership is { MayRun: true, VotesTotal: 4, ViewMembers.Count: 4 }), "d does not join");
        Assert.True(cluster.Owner == 1, cluster.Ask(1, "status"));
        Assert.Empty(cluster.Events(1, EventKind.QuorumLost));
    }

    private static void UseElsewhere(string stateDirectory)
    {
        using var former = new AgentCluster(hosts: 6);
        var topology = Directors(4, 5, 6);
        int[] hosts = [4, 5, 6];
        foreach (var votes in (int[])[2, 1])
        {
            former.StartAll(topology with { Nodes = [.. topology.Nodes.Select(node => node with { Votes = votes })] },
                node => node.Name[0] - 'a' + 1);
            former.Until(() => hosts.All(host => StateDirectory.Open(former.StateOf(host)).ReadCore()?.Votes is { Since: > 0 } stored
                && stored.Agreed.Revision == former.Revision!.Number), "the voters are not agreed");
            Array.ForEach(hosts, former.Kill);
        }

        Directory.Move(former.StateOf(4), stateDirectory);
    }
}
