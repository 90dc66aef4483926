using System.Runtime.CompilerServices;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests;

public sealed class YamlEditorTests
{
    public static TheoryData<string> Examples => [.. Directory.GetFiles(Folder(), "*.yaml").Select(file => Path.GetFileName(file))];

    [Theory]
    [MemberData(nameof(Examples))]
    public void A_topology_is_shown_without_defaults_and_reads_back_the_same(string example)
    {
        var json = YamlDocument.Read(File.ReadAllText(Path.Combine(Folder(), example))).Json;
        var shown = YamlDocument.OfDraft(json).Text;

        Assert.Contains("\"baud\"", json, StringComparison.Ordinal);
        Assert.DoesNotContain("baud", shown, StringComparison.Ordinal);
        Assert.Equal(json, YamlDocument.Read(shown).Json);
    }

    [Fact]
    public void Typed_comments_stay_until_the_draft_changes_otherwise()
    {
        var draft = new TopologyDraft(new TopologyDocument(CanonicalJson.WriteIndented(new ClusterTopology { Name = "a" }), "\"1\"", 1))
        {
            Yaml = YamlDocument.Read("name: a # mine"),
        };
        Assert.Equal((false, "name: a # mine"), (draft.Dirty, draft.Yaml.Text));
        draft.Text = CanonicalJson.WriteIndented(new ClusterTopology { Name = "a", Description = "*** 网站" });
        Assert.Equal("*** 网站", CanonicalJson.Read(Yaml.ToJson(draft.Yaml.Text)).Description);
    }

    [Theory]
    [InlineData("name: a\nnodes:\n- name: n\n  prority: 1", 4, "/nodes/0/prority")]
    [InlineData("name: a\n# 两个\nnodes:\n- name: n\n\n- name: n", 6, "/nodes/1/name")]
    [InlineData("name: a\nname: b", 2, "")]
    [InlineData("", 1, "")]
    [InlineData("just words", 1, "")]
    public void A_problem_has_its_line(string yaml, int line, string place) =>
        Assert.Contains((line, place), YamlDocument.Read(yaml).Problems.Select(p => (p.Line, p.Problem.Pointer)));

    [Theory]
    [InlineData("name: a\nno|", "nodes", "name")]
    [InlineData("nodes:\n- name: a\n  pr|\n  votes: 1", "priority", "votes")]
    [InlineData("nodes:\n  - name: a\n  - |", "name", "nodes")]
    [InlineData("nodes:\n- name: a\n  roles: [director, r|", "real-server", "name")]
    [InlineData("groups:\n- name: g\n  resources:\n  - |", "kind", "address")]
    [InlineData("groups:\n- name: g\n  resources:\n  - kind: |", "systemd", "unicast")]
    [InlineData("groups:\n- resources:\n  - kind: systemd\n  - kind: ip # the VIP\n    |", "prefixLength", "unit")]
    [InlineData("groups:\n- resources:\n  - kind: ip\n  disabled: |", "true", "ip")]
    [InlineData("paths:\n- kind: u|", "unicast", "ip")]
    public void Completion_offers_what_fits_at_the_cursor(string typed, string offered, string notOffered)
    {
        var labels = YamlCompletion.At(typed.Replace("|", "", StringComparison.Ordinal), typed.IndexOf('|', StringComparison.Ordinal))
            .Select(completion => completion.Label).ToList();
        Assert.Contains(offered, labels);
        Assert.DoesNotContain(notOffered, labels);
    }

    [Theory]
    [InlineData("nodes/b", 4)]
    [InlineData("safety", 5)]
    [InlineData("nothing/here", 1)]
    public void A_link_to_a_part_leads_to_its_line(string part, int line) =>
        Assert.Equal(line, YamlDocument.Read("name: c\nnodes:\n- name: a\n- name: b\nsafety: fast").LineOf(part));

    private static string Folder([CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "examples");
}
