using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>A file is parsed only as far as each question needs, which must not change any answer.</summary>
public sealed class TopologyFileTests
{
    private const string Text = "---\n---\nname: web\nnodes:\n- name: a\n- name: b\n  votes: 9\nsafety: fast\n";

    [Theory]
    [InlineData("/nodes/1/votes", "c.yaml:7:3:", "/safety", "c.yaml:8:1:")]
    [InlineData("/safety", "c.yaml:8:1:", "/nodes/0/name", "c.yaml:5:3:")]
    [InlineData("/nodes/1/priority", "c.yaml:6:3:", "", "c.yaml:3:1:")]
    public void Problems_are_placed_in_any_order(string first, string firstPlace, string second, string secondPlace)
    {
        var file = new TopologyFile("c.yaml", Text);

        Assert.StartsWith(firstPlace, file.Describe(new(first, "code", "message")), StringComparison.Ordinal);
        Assert.StartsWith(secondPlace, file.Describe(new(second, "code", "message")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nodes: [{name: a}]\nname: web\n")]
    [InlineData("x-name: &n web\nname: *n\n")]
    [InlineData("name: web\nnodes: [\n")]
    public void The_name_is_found_wherever_it_stands(string text) => Assert.Equal("web", new TopologyFile("c.yaml", text).Name);

    [Fact]
    public void A_syntax_error_ends_the_search_for_a_place()
    {
        var file = new TopologyFile("c.yaml", "name: web\nnodes:\n- name: a\n- name: \"b\nsafety: fast\n");

        Assert.StartsWith("c.yaml:1:1:", file.Describe(new("/safety", "code", "message")), StringComparison.Ordinal);
        Assert.StartsWith("c.yaml:3:3:", file.Describe(new("/nodes/0/votes", "code", "message")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("fromEnv")]
    [InlineData("fromFile")]
    [InlineData("\"from\\x45nv\"")]
    public void No_spelling_of_a_secret_reference_is_overlooked(string key)
    {
        var text = $"name: web\nalerts: {{webhooks: [{{{key}: HOOK}}]}}\n";

        Assert.True(ResolvedTopology.WithPlaceholders(new("c.yaml", text)).HasSecrets);
        Assert.True(SecretReference.MayBeIn(text));
    }
}
