using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Manual;

/// <summary>Whatever a reader may copy goes through the reader and the rules of the REST API.</summary>
public sealed class ExampleTests
{
    internal static IEnumerable<string> Files => Directory.GetFiles(Path.Combine(ManualPage.Root, "examples"), "*.yaml")
        .Select(file => Path.GetRelativePath(ManualPage.Root, file));

    public static TheoryData<string> Examples => [.. Files];

    public static TheoryData<string> PagesWithYaml => [.. ManualPage.All.Where(page => page.YamlBlocks.Any()).Select(page => page.Name)];

    [Theory]
    [MemberData(nameof(Examples))]
    public void An_example_is_valid_and_named_like_its_file(string file)
    {
        var topology = Read(Yaml.ToJson(Text(file)));
        AssertValid(topology);
        Assert.Equal(Path.GetFileNameWithoutExtension(file), topology.Name);
    }

    /// <summary>A block with a name is a whole topology. In an excerpt, only field names and types can be checked.</summary>
    [Theory]
    [MemberData(nameof(PagesWithYaml))]
    public void The_yaml_on_a_page_is_valid(string page) => Assert.All(new ManualPage(page).YamlBlocks, yaml =>
    {
        var block = JsonNode.Parse(Yaml.ToJson(yaml))!.AsObject();
        if (block.ContainsKey("name"))
            AssertValid(Read(block.ToJsonString()));
        else
            Assert.Empty(SecretReference.In(JsonElement.Parse(Completed(block).ToJsonString())).Problems);
    });

    private static string Text(string file) => File.ReadAllText(Path.Combine(ManualPage.Root, file));

    private static JsonObject Completed(JsonObject excerpt)
    {
        excerpt["name"] = "excerpt";
        var list = excerpt.ContainsKey("conditions") || excerpt.ContainsKey("notify") ? "groups"
            : excerpt.ContainsKey("check") ? "virtualServices" : null;
        return list is null ? excerpt : new JsonObject { ["name"] = "excerpt", [list] = new JsonArray(excerpt) };
    }

    internal static ClusterTopology Read(string json)
    {
        var parsed = CanonicalJson.Parse(json);
        Assert.Empty(parsed.Problems);
        return parsed.Topology!;
    }

    // The introductory and the routed examples have one network. The tutorial explains that warning; no other is allowed.
    internal static void AssertValid(ClusterTopology topology) =>
        Assert.All(TopologyRules.Check(topology), p => Assert.True(p.Code is "single-path", $"{p.Pointer}: {p.Message}"));
}
