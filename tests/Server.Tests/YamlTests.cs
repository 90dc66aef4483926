using System.Text.Json;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests;

public sealed class YamlTests
{
    [Fact]
    public void Booleans_may_be_in_capitals_and_a_wrong_value_is_placed_in_the_yaml_text()
    {
        const string yaml = "# pair\nname: c\nnodes:\n  - name: a\n    standby: TRUE\n\n    votes: many\n";
        var problem = Assert.Single(CanonicalJson.Parse(Yaml.ToJsonOnSameLines(yaml)).Problems);
        Assert.StartsWith("Line 7, column 5:", problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("on")]
    [InlineData("No")]
    [InlineData("12:30")]
    [InlineData("0x1f")]
    [InlineData("2026-01-02")]
    public void What_yaml_1_1_would_not_read_as_text_is_quoted(string text) =>
        Assert.Equal($"\"{text}\": \"{text}\"\n", Yaml.FromJson($"{{\"{text}\": \"{text}\"}}"));

    [Theory]
    [InlineData("a <b> & c+d")]
    [InlineData("a \"b\" \\ c")]
    [InlineData("a\tb\nc\u007F")]
    [InlineData("网站")]
    public void Text_keeps_its_characters(string text)
    {
        var json = Yaml.ToJson(Yaml.FromJson(JsonSerializer.Serialize<string[]>([text, text])));
        Assert.Equal([text, text], JsonSerializer.Deserialize<string[]>(json)!);
    }

    [Fact]
    public void A_hook_survives_a_tool_that_has_turned_on_into_true() => Assert.Equal(NotifyEvent.Start, CanonicalJson.Read(
        Yaml.ToJsonOnSameLines("name: c\ngroups: [{name: g, notify: [{true: start, command: [x]}]}]")).Groups[0].Notify![0].On);

    [Fact]
    public void A_topology_comes_back_as_it_was()
    {
        var topology = Samples.Topology("web") with { Description = "yes: 12, \"quoted\" # and more.", Nodes = [.. Samples.Topology("web").Nodes, new Node { Name = "007" }, new Node { Name = "true" }] };
        var yaml = Yaml.FromJson(CanonicalJson.Write(topology));
        Assert.Contains("- name: lb1", yaml, StringComparison.Ordinal);
        Assert.Equal(CanonicalJson.Write(topology), CanonicalJson.Write(CanonicalJson.Read(Yaml.ToJson(yaml))));
    }

    [Theory]
    [InlineData("", "- ", "x", "levels of nesting")]
    [InlineData("", "? ", "x", "a key must be text")]
    [InlineData("", "[", "", "levels of nesting")]
    [InlineData("", "{a: ", "", "levels of nesting")]
    [InlineData("", "- a\n", "[ not read", "1000000 values")]
    [InlineData("a: &a ", "x", "\nb: [*a, *a, *a, *a, *a, *a, *a, *a, *a, *a, *a, *a, *a, *a, *a, *a]", "characters")]
    [InlineData("%TAG ! ", "x", "\n---\n- !a b", "in a tag")]
    public void Limits_apply_while_reading(string before, string repeated, string after, string says)
    {
        var yaml = before + string.Concat(Enumerable.Repeat(repeated, 1_100_000)) + after;
        Assert.Contains(says, Assert.Throws<FormatException>(() => Yaml.ToJson(yaml)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_alias_repeats_its_value() => Assert.Equal(
        """{"a":{"b":[1,"2",[],null]},"c":{"b":[1,"2",[],null]},"d":"b"}""",
        Yaml.ToJson("a: &x\n  &k b: [1, '2', [], ~]\nc: *x\nd: *k\n"));

    [Theory]
    [InlineData("a: &a [*a]", "the alias names no value")]
    [InlineData("a: 1\na: 2", "Line 2, column 1")]
    [InlineData("a: \"\\UFFFFFFFF\"", "this is not YAML")]
    [InlineData("", "exactly one YAML document")]
    [InlineData("a: [1, 2\nb: 3", "this is not YAML")]
    [InlineData("a: 1\n---\nb: 2", "exactly one YAML document")]
    [InlineData("a: &a [x, x, x, x, x, x, x, x, x, x]\nb: &b [*a, *a, *a, *a, *a, *a, *a, *a, *a, *a]\nc: &c [*b, *b, *b, *b, *b, *b, *b, *b, *b, *b]\nd: &d [*c, *c, *c, *c, *c, *c, *c, *c, *c, *c]\ne: &e [*d, *d, *d, *d, *d, *d, *d, *d, *d, *d]\nf: [*e, *e, *e, *e, *e, *e, *e, *e, *e, *e]", "too large")]
    public void What_is_no_document_is_refused_in_words(string yaml, string says) =>
        Assert.Contains(says, Assert.Throws<FormatException>(() => Yaml.ToJson(yaml)).Message, StringComparison.Ordinal);
}
