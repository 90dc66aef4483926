using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Editing;

public sealed class DocumentTests
{
    private static readonly ClusterTopology Start = Samples.Topology();

    private static string Text(ClusterTopology topology) => CanonicalJson.WriteIndented(topology);

    private static string With(string text, string place, System.Text.Json.Nodes.JsonNode? value)
    {
        var document = DocumentEditor.Read(text)!;
        return DocumentEditor.Set(document, place, value) ? DocumentEditor.Text(document) : text;
    }

    private static ClusterTopology WithNode(ClusterTopology topology, string name, Func<Node, Node> change) =>
        topology with { Nodes = [.. topology.Nodes.Select(n => n.Name == name ? change(n) : n)] };

    [Fact]
    public void Changes_at_different_places_are_both_kept()
    {
        var mine = WithNode(Start, "web1", n => n with { Priority = 60 });
        var theirs = WithNode(Start, "web1", n => n with { Votes = 0 });
        var merged = DocumentMerge.Join(Text(Start), Text(mine), Text(theirs))!;
        Assert.Empty(merged.Contradictions);
        Assert.Equal(Text(WithNode(mine, "web1", n => n with { Votes = 0 })), merged.Json);
    }

    [Fact]
    public void A_contradiction_is_named_and_mine_stands()
    {
        var merged = DocumentMerge.Join(Text(Start), Text(WithNode(Start, "web1", n => n with { Priority = 60 })), Text(WithNode(Start, "web1", n => n with { Priority = 70 })))!;
        Assert.Equal(["/nodes/web1/priority"], merged.Contradictions);
        Assert.Equal(60, CanonicalJson.Read(merged.Json).Nodes.Single(n => n.Name == "web1").Priority);
    }

    [Fact]
    public void What_one_added_and_the_other_removed_is_respected()
    {
        var mine = Start with { Nodes = [.. Start.Nodes, new Node { Name = "web3" }] };
        var theirs = Start with { Nodes = [.. Start.Nodes.Where(n => n.Name != "web2")] };
        var merged = CanonicalJson.Read(DocumentMerge.Join(Text(Start), Text(mine), Text(theirs))!.Json);
        Assert.Equal(["lvs-master", "lvs-backup", "web1", "web3"], merged.Nodes.Select(n => n.Name));
    }

    [Fact]
    public void Only_my_new_order_is_kept()
    {
        var mine = Start with { Nodes = [.. Start.Nodes.Reverse()] };
        var theirs = Start with { Description = "theirs" };
        var merged = CanonicalJson.Read(DocumentMerge.Join(Text(Start), Text(mine), Text(theirs))!.Json);
        Assert.Equal(("theirs", "web2"), (merged.Description, merged.Nodes[0].Name));
    }

    [Fact]
    public void A_text_that_is_no_json_cannot_be_merged() => Assert.Null(DocumentMerge.Join(Text(Start), "{", Text(Start)));

    [Fact]
    public void A_value_is_set_by_its_pointer_and_the_text_stays_canonical()
    {
        var text = With(Text(Start), "/timing/deadtimeMs", 3000);
        Assert.Equal(Text(Start with { Timing = new Timing { DeadtimeMs = 3000 } }), text);
        Assert.Equal(Text(Start), With(text, "/timing/deadtimeMs", null));
    }

    [Fact]
    public void An_entry_is_found_by_name_and_can_be_taken_away()
    {
        var pointer = DocumentEditor.Named(DocumentEditor.Read(Text(Start)), "/nodes", "web1")!;
        Assert.Equal("/nodes/2", pointer);
        Assert.DoesNotContain(CanonicalJson.Read(With(Text(Start), pointer, null)).Nodes, n => n.Name == "web1");
    }

    [Fact]
    public void A_pointer_that_leads_nowhere_changes_nothing() => Assert.Equal("{}", With("{}", "/nodes/7/name", "x"));

    [Fact]
    public void A_blank_entry_of_every_kind_is_read_with_its_defaults()
    {
        var group = FormSchema.Fields(FormSchema.Root, []).Single(f => f.Name == "groups").Inner!;
        var resources = FormSchema.Fields(group, []).Single(f => f.Name == "resources").Inner!;
        Assert.All(FormSchema.Kinds(resources).Keys, kind =>
        {
            var text = With(Text(Start), "/groups/0/resources/-", FormSchema.Blank(resources, kind));
            Assert.Equal(3, CanonicalJson.Read(text).Groups[0].Resources.Count);
        });
    }

    [Theory]
    [InlineData("/nodes/web1/priority", "node web1|priority ")]
    [InlineData("/virtualServices/http/realServers/10.0.0.1:80/weight", "virtual service http|real server 10.0.0.1:80|weight ")]
    [InlineData("/groups/lvs/resources/vip/address", "group lvs|resource vip|address ")]
    [InlineData("/nodes", "nodes ")]
    [InlineData("/quorum/policy", "quorum |policy ")]
    public void A_change_says_where_in_the_documents_own_words(string pointer, string place) =>
        Assert.Equal(place, string.Join('|', ChangePlace.Of(pointer).Select(p => $"{p.Term} {p.Name}")));

    [Theory]
    [InlineData("startTimeoutMs", "start timeout (ms)")]
    [InlineData("timeoutSeconds", "timeout (s)")]
    [InlineData("virtualServices", "virtual services")]
    public void A_property_is_labelled_by_its_name(string name, string label) => Assert.Equal(label, FormField.LabelOf(name));
}
