using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>The agent of a removed real server gets the revision too, and in a rollout it does so before the owner.</summary>
public sealed class RemovedServerTests
{
    [Theory]
    [InlineData("r1", 1, ForwardingMethod.Gate)]
    [InlineData("r1", 1, ForwardingMethod.Ipip)]
    [InlineData("d2", 0, ForwardingMethod.Gate)]
    public async Task It_answers_until_the_owner_has_drained_it(string node, int number, ForwardingMethod forwarding)
    {
        await using var cluster = new Cluster();
        cluster.Network[node].Serve(80);
        cluster.Network["r2"].Serve(80);
        cluster.Begin(Cluster.Topology(Cluster.Service(Cluster.Real(number, forwarding))), "d1", node, "r2");
        Wait.Until(() => IsAnsweredBy(node), $"{node} answers");
        using var established = cluster.Client.Connect(Cluster.Vip, 80)!;
        var replaced = Cluster.Topology(Cluster.Service(Cluster.Real(2)));

        Apply("r2");
        Apply(node);
        Assert.True(IsAnsweredBy(node), "A client whom the owner still sends there gets no answer.");
        Apply("d1");
        Wait.Until(() => IsAnsweredBy("r2"), "new connections go elsewhere");
        Assert.True(established.Goes("still here"));

        bool IsAnsweredBy(string server) => cluster.Client.Ask(Cluster.Vip, 80, 1) is [var name] && name == server;

        void Apply(string where)
        {
            var director = cluster[where].Director;
            var report = director.Report;
            director.Follow(replaced);
            Wait.Until(() => !ReferenceEquals(report, director.Report), $"{where} has applied the revision");
        }
    }
}
