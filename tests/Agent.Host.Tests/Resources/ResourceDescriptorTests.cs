using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Holds for every kind that the JSON model lists, so a new kind needs no line here.</summary>
public sealed class ResourceDescriptorTests
{
    public static TheoryData<string> Kinds => [.. Types.Keys];

    private static Dictionary<string, Type> Types => typeof(Resource).GetCustomAttributes<JsonDerivedTypeAttribute>()
        .ToDictionary(a => (string)a.TypeDiscriminator!, a => a.DerivedType);

    [Fact]
    public void The_JSON_model_lists_every_kind() => Assert.Equal(
        typeof(Resource).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Resource))).Select(type => type.Name).Order(),
        Types.Values.Select(type => type.Name).Order());

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_kind_has_a_descriptor_with_plan_commands(string kind)
    {
        var resource = Sample(kind);
        Assert.Equal(resource is DirectorResource, resource.StartStep() is null);
        Assert.Equal(resource is DirectorResource, resource.StopStep() is null);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_agent_runs_a_kind_unless_the_lease_ends_it(string kind) =>
        Assert.Equal(Sample(kind).EndsWithLease, ResourceKinds.Support(Sample(kind)).Create is null);

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_kind_that_outlives_the_agent_is_recognised_after_a_rename(string kind)
    {
        var (before, after) = (Sample(kind), Sample(kind) with { Name = "renamed" });
        Assert.True(before.EndsWithLease || before.Identity == after.Identity
            || (before.NamelessIdentity() is { } nameless && nameless == after.NamelessIdentity()));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_order_of_a_dictionary_does_not_change_the_document(string kind) =>
        Assert.Equal(CanonicalJson.Write(Cluster(Sample(kind, "a", "b"))), CanonicalJson.Write(Cluster(Sample(kind, "b", "a"))));

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_node_renames_exactly_the_interface_fields(string kind)
    {
        var local = JsonNode.Parse(CanonicalJson.Write(LocalInterfaces.On(Cluster(Sample(kind)), "node")))!;
        Assert.All(local["groups"]![0]!["resources"]![0]!.AsObject(), field => Assert.Equal(
            field.Key.EndsWith("interface", StringComparison.OrdinalIgnoreCase), field.Value!.ToJsonString() == "\"ens33\""));
    }

    [Fact]
    public void A_kind_without_a_descriptor_is_refused_instead_of_shown_with_its_secrets()
    {
        var forgotten = new Forgotten { Name = "r" };
        Assert.Throws<NotSupportedException>(() => SecretPlaces.In(Cluster(forgotten)));
        Assert.Throws<NotSupportedException>(() => GroupTakeover.DataOf(Cluster(forgotten).Groups[0]));
        Assert.Throws<NotSupportedException>(() => ResourceKinds.Missing(forgotten));
    }

    /// <summary>Every text is eth0, and every dictionary has the keys in the given order.</summary>
    private static Resource Sample(string kind, params string[] keys)
    {
        var resource = (Resource)Activator.CreateInstance(Types[kind])!;
        object[] values = ["eth0", new List<string> { "eth0" }, keys.ToDictionary(key => key, key => key)];
        foreach (var field in resource.GetType().GetProperties().Where(property => property.CanWrite))
        {
            if (Array.Find(values, field.PropertyType.IsInstanceOfType) is { } value)
                field.SetValue(resource, value);
        }

        return resource;
    }

    private static ClusterTopology Cluster(Resource resource) => new()
    {
        Name = "c",
        Nodes = [new Node { Name = "node", Interfaces = new Dictionary<string, string> { ["eth0"] = "ens33" } }],
        Groups = [new Group { Name = "g", Resources = [resource] }],
    };

    private sealed record Forgotten : Resource
    {
        public override string Identity => "forgotten";
    }
}
