using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.WhatIf;

/// <summary>These count steps. "./portal bench scale" measures the time.</summary>
public sealed class PredictionCostTests
{
    [Fact]
    public void A_prediction_ends_with_its_request()
    {
        using var request = new CancellationTokenSource();
        var status = Cluster(nodes: 3, groups: 1);
        var begun = new Prediction(status, status.Topology, request.Token);

        request.Cancel();

        Assert.Throws<OperationCanceledException>(() => begun.Answer(new WhatIfQuestion(), draft: null));
        Assert.Throws<OperationCanceledException>(() => Standby(status).Predict(request.Token));
    }

    [Fact]
    [Trait("Suite", "extended")]
    public void The_largest_cluster_is_predicted_to_the_end()
    {
        var (answer, outlook) = Standby(Cluster(nodes: 64, TopologyRules.MaxGroups)).Predict();

        Assert.Empty(outlook.Caveats);
        Assert.Equal(TopologyRules.MaxGroups, answer.Groups.Count(group => group is { Before: "n1", After: not (null or "n1") }));
    }

    private static Forecast Standby(ClusterStatus status) =>
        new(status, new(status.Topology, status.Topology), new(OperationKind.Standby, "n1"), DraftReview.None);

    private static ClusterStatus Cluster(int nodes, int groups) => Pictures.Healthy(new ClusterTopology
    {
        Name = "large",
        Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Broadcast, Interface = "eth0" }],
        Nodes = [.. Enumerable.Range(1, nodes).Select(i => new Node { Name = $"n{i}", Roles = [NodeRole.Director] })],
        Groups = [.. Enumerable.Range(1, groups)
            .Select(i => new Group { Name = $"g{i}", Resources = [new IpResource { Name = $"v{i}", Address = $"10.1.{i}.1" }] })],
    }, owner: "n1");
}
