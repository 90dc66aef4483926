using System.Text.Json.Nodes;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

/// <summary>What a file does to drains, maintenance, stops and a node that is out of service.</summary>
public sealed class AppliedFileTests
{
    private const string Web1 = "http/192.0.2.21:80";
    private const string Web2 = "http/192.0.2.22:80";
    private const string Web1Entry = "/virtualServices/0/realServers/0";

    private static readonly ClusterTopology Idle = Samples.Topology("web");
    private static readonly ClusterTopology Maintained = ServiceEdits.WithNode(Idle, "lb2", node => node with { Maintenance = true });
    private static readonly ClusterTopology Busy = ServiceEdits.TakeOut(Maintained, "web1");

    [Fact]
    public void An_unchanged_file_changes_nothing_even_if_every_server_is_drained()
    {
        var file = Read(SparseJson.Write(Idle));
        var emptied = ServiceEdits.Drain(Busy, Web2);

        AssertSame(Busy, file.ApplyTo(Busy));
        AssertSame(emptied, file.ApplyTo(emptied));
        Assert.Equal(["maintenance", "out-of-service", "drain"], file.Kept(emptied).Select(warning => warning.Code));
    }

    [Fact]
    public void A_field_that_the_file_sets_decides()
    {
        var withNull = SparseJson.Write(Idle).Replace("\"web1\"", "\"web1\",\"outOfService\":null", StringComparison.Ordinal);

        AssertSame(Maintained, Read(withNull).ApplyTo(Busy));
        AssertSame(Maintained, Setting("/nodes/2/standby", false).ApplyTo(Busy));
        AssertSame(ServiceEdits.TakeOut(Idle, "web1"), Setting("/nodes/1/maintenance", false).ApplyTo(Busy));
        AssertSame(ServiceEdits.Undrain(Busy, Web1), Setting(Web1Entry + "/drain", false).ApplyTo(Busy));
        AssertSame(Busy, Read(SparseJson.Write(Busy)).ApplyTo(Idle));
        AssertSame(Busy, Read(CanonicalJson.Write(Busy)).ApplyTo(Busy));
    }

    [Fact]
    public void A_stop_lasts_until_a_file_sets_its_field()
    {
        var group = Idle.Groups[0];
        var stopped = Idle with { Groups = [group with { Disabled = true }] };
        var table = group.Resources[1] with { Disabled = true };
        var withoutTable = Idle with { Groups = [group with { Resources = [group.Resources[0], table] }] };
        var file = Read(SparseJson.Write(Idle));

        Assert.All([stopped, withoutTable], current =>
        {
            AssertSame(current, file.ApplyTo(current));
            AssertSame(current, Export(Idle).ApplyTo(current));
            AssertSame(current, Read(SparseJson.Write(current)).ApplyTo(Idle));
            AssertSame(current, RollbackTarget.Of(Idle, current with { Description = "later" }, current));
            AssertSame(Idle, RollbackTarget.Of(Idle, current, Idle));
            Assert.Contains("stays stopped", Assert.Single(file.Kept(current)).Message, StringComparison.Ordinal);
        });
        AssertSame(Idle, Setting("/groups/0/disabled", false).ApplyTo(stopped));
        Assert.False(Setting("/groups/0/resources/1/disabled", false).ApplyTo(withoutTable).Groups[0].Resources[1].Disabled);
    }

    [Fact]
    public void A_default_that_was_added_to_a_short_export_decides()
    {
        var file = Setting(Web1Entry + "/drain", false) with { Stamp = AppliedFile.ContentOf(Idle) };

        AssertSame(Idle, file.ApplyTo(ServiceEdits.Drain(Idle, Web1)));
    }

    [Fact]
    public void A_file_that_began_as_a_full_export_returns_no_node()
    {
        var left = ServiceEdits.TakeOut(Idle, "web1");

        AssertSame(left, Read(CanonicalJson.Write(Idle)).ApplyTo(left));
    }

    [Fact]
    public void A_restore_neither_ends_work_nor_begins_it_again()
    {
        AssertSame(Busy, Export(Idle).ApplyTo(Busy));
        AssertSame(Idle, Export(Busy).ApplyTo(Idle));
    }

    [Fact]
    public void Lines_that_are_deleted_from_an_export_of_the_current_topology_end_the_work()
    {
        var file = Read(SparseJson.Write(Idle)) with { Stamp = AppliedFile.ContentOf(Busy) };

        AssertSame(Idle, file.ApplyTo(Busy));
    }

    [Fact]
    public void A_drain_ends_if_the_file_takes_the_last_other_server() =>
        AssertSame(ServiceEdits.Drain(Idle, Web1), Setting(Web1Entry + "/drain", true).ApplyTo(ServiceEdits.Drain(Idle, Web2)));

    [Fact]
    public void A_malformed_address_is_left_to_validation()
    {
        var file = Setting(Web1Entry + "/address", "web1");

        AssertSame(file.Written, file.ApplyTo(Busy));
        Assert.Same(file.Written, file.RestoreTo(Busy));
        Assert.Empty(file.Kept(file.Written));
    }

    [Fact]
    public void The_YAML_exports_of_every_example_are_recognized()
    {
        Assert.All(Directory.GetFiles(Path.Combine(Manual.ManualPage.Root, "examples"), "*.yaml"), example =>
        {
            var hidden = Secrets.Hide(CanonicalJson.Read(Yaml.ToJsonOnSameLines(File.ReadAllText(example))));
            foreach (var json in (string[])[CanonicalJson.Write(hidden), SparseJson.Write(hidden)])
                Assert.True(AppliedFile.ContentOf(hidden).Fits(Yaml.ToJsonOnSameLines(Yaml.FromJson(json))));
        });
    }

    private static AppliedFile Read(string json) => new(CanonicalJson.Read(json), json, Stamp: null);

    private static AppliedFile Export(ClusterTopology topology) =>
        Read(CanonicalJson.Write(topology)) with { Stamp = AppliedFile.ContentOf(topology) };

    private static AppliedFile Setting(string pointer, JsonNode value)
    {
        var document = DocumentEditor.Read(SparseJson.Write(Idle))!;
        Assert.True(DocumentEditor.Set(document, pointer, value));
        return Read(document.ToJsonString());
    }

    private static void AssertSame(ClusterTopology expected, ClusterTopology meant) => Assert.Empty(TopologyDiff.Compute(expected, meant));
}
