using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Manual;

public sealed class TopologyReferenceTests
{
    [Fact]
    public void The_page_matches_the_schema() => AssertCurrent("docs/topology.md", TopologyReference.Write());

    [Fact]
    public void The_published_schema_matches_the_model() => AssertCurrent("examples/topology.schema.json", TopologyFileSchema.Text);

    [Fact]
    public void Every_field_has_a_description() =>
        Assert.DoesNotContain(TopologyReference.Write().Split('\n'), row => row.EndsWith("|  |", StringComparison.Ordinal));

    private static void AssertCurrent(string name, string text)
    {
        var file = Path.Combine(ManualPage.Root, name);
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") is "1")
            File.WriteAllText(file, text);
        Assert.True(string.Equals(text, File.ReadAllText(file), StringComparison.Ordinal),
            $"{name} is stale. Run this test with UPDATE_GOLDEN=1 and read the diff.");
    }
}
