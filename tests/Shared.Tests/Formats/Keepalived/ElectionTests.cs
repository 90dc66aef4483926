using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Keepalived.KeepalivedImport;

namespace ClusterPortal.Shared.Tests.Formats.Keepalived;

public sealed class ElectionTests
{
    private const string Uplink = "virtual_ipaddress_excluded {;198.51.100.1/24 dev eth1";

    [Theory]
    [InlineData("", "", null, null)]
    [InlineData("", " no_track", null, false)]
    [InlineData("dont_track_primary", "", false, null)]
    public void An_untracked_carrier_is_kept(string setting, string option, bool? first, bool? second)
    {
        var file = Instance($"{setting};{Uplink}{option};}}");
        var group = Read(file, file).Created().Groups[0];
        Assert.Equal([first, second], group.Resources.OfType<IpResource>().Select(vip => vip.TrackCarrier));
        Assert.Null(group.Conditions);
    }

    [Fact]
    public void A_carrier_that_one_node_tracks_becomes_its_condition()
    {
        var group = Read(Instance(Uplink + ";}"), Instance(Uplink + " no_track;}")).Created().Groups[0];
        var link = Assert.IsType<InterfaceCondition>(Assert.Single(group.Conditions!));
        Assert.Equal(("eth1", "lb1"), (link.Interface, Assert.Single(link.Nodes)));
        Assert.False(((IpResource)group.Resources[1]).TrackCarrier);
    }

    [Fact]
    public void Each_node_keeps_its_own_preemption()
    {
        var topology = Read(Weighted("priority 150;nopreempt", -60), Weighted("priority 100", -60)).Created();
        Assert.Equal([FailbackMode.Off, FailbackMode.On],
            topology.Nodes.Select(node => topology.Groups[0].FailbackTo(node.Name, topology.Failback).Mode));
        Assert.Null(topology.Groups[0].ScoreRange);
    }

    [Theory]
    [InlineData(-150, 1)]
    [InlineData(200, 254)]
    public void Weights_stop_at_the_limits_of_a_priority(int weight, long score)
    {
        var group = Read(Weighted("priority 255", weight), Weighted("priority 90", weight)).Created().Groups[0];
        Assert.Equal((255L, score), (group.ScoreOf("lb1", 0), group.ScoreOf("lb2", weight)));
    }

    [Theory]
    [InlineData("dont_track_primary", "")]
    [InlineData("", " no_track")]
    public void An_export_keeps_untracked_carriers_and_each_nodes_preemption(string setting, string option)
    {
        var lines = $"{setting};{Uplink}{option};}}";
        var before = Read(Weighted("priority 150;nopreempt;" + lines, -60), Weighted(lines, -60)).Created();
        var files = Exporter.Keepalived(before).Select(file => file.Text).ToArray();
        var after = Read(files).Created();

        Assert.Equal([true, false], files.Select(file => file.Contains("nopreempt", StringComparison.Ordinal)));
        Assert.Equal(Tracked(before), Tracked(after));

        static IEnumerable<bool?> Tracked(ClusterTopology t) => t.Groups[0].Resources.OfType<IpResource>().Select(vip => vip.TrackCarrier);
    }

    private static string Weighted(string lines, int weight) =>
        $"vrrp_script alive {{;script /bin/true;weight {weight};}};" + Instance(lines + ";track_script {;alive;}");
}
