using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

public sealed class StoredValuesTests
{
    [Theory]
    [InlineData(false, null, false)]
    [InlineData(true, null, true)]
    [InlineData(null, null, null)]
    [InlineData(false, true, true)]
    [InlineData(true, false, false)]
    public void An_omitted_commitAlone_keeps_the_stored_value(bool? stored, bool? sent, bool? expected) =>
        Assert.Equal(expected, CommitAloneOf(StoredValues.Restore(With(sent), With(stored)).Topology));

    [Fact]
    public void A_clone_of_another_agent_does_not_inherit_it() =>
        Assert.Null(CommitAloneOf(StoredValues.Restore(With(commitAlone: null, "redis"), With(commitAlone: true)).Topology));

    private static bool? CommitAloneOf(ClusterTopology topology) => ((OcfResource)topology.Groups[0].Resources[0]).CommitAlone;

    private static ClusterTopology With(bool? commitAlone, string type = "pgsqlms")
    {
        var clone = new OcfResource { Name = "db", Type = type, Promotable = true, Coordinated = true, CommitAlone = commitAlone };
        return new() { Name = "shop", Groups = [new Group { Name = "servers", Resources = [clone] }] };
    }
}
