using System.Globalization;
using ClusterPortal.Client.Model.Map;
using ClusterPortal.Client.Tests.Fakes;

namespace ClusterPortal.Client.Tests;

public sealed class MapLayoutTests
{
    [Fact]
    public void The_same_snapshot_gives_the_same_picture() =>
        Assert.Equal(MapLayout.Of(Samples.Split(), Samples.Now).Links, MapLayout.Of(Samples.Split(), Samples.Now).Links);

    [Theory]
    [InlineData("healthy")]
    [InlineData("failed-over")]
    [InlineData("split")]
    public void No_box_lies_on_another_and_all_lie_inside(string sample)
    {
        var model = MapLayout.Of(sample switch { "split" => Samples.Split(), "failed-over" => Samples.FailedOver(), _ => Samples.Healthy() }, Samples.Now);
        List<Box> boxes = [.. model.Nodes.Select(n => n.Box)];
        for (var i = 0; i < boxes.Count; i++)
        {
            Assert.InRange(boxes[i].Right, 0, model.Width);
            Assert.InRange(boxes[i].Bottom, 0, model.Height);
            for (var j = i + 1; j < boxes.Count; j++)
                Assert.False(boxes[i].Touches(boxes[j]), $"{boxes[i]} lies on {boxes[j]}");
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(0)]
    public void No_label_lies_on_a_line_a_node_or_another_label(int nodes)
    {
        var status = nodes == 0 ? Samples.FailedOver() : Samples.Healthy();
        var model = MapLayout.Of(nodes == 0 ? status : status with { Nodes = [.. status.Nodes.Take(nodes)] }, Samples.Now);
        var labels = model.Links.Where(k => k.Label is not null).Select(Place).ToList();
        Assert.NotEmpty(labels);
        Assert.DoesNotContain(labels, label => model.Links.Any(k => Line(k).Crosses(label)) || model.Nodes.Any(n => n.Box.Touches(label)));
        for (var i = 0; i < labels.Count; i++)
            Assert.DoesNotContain(labels.Skip(i + 1), labels[i].Touches);
    }

    [Fact]
    public void A_line_crosses_what_it_passes_through()
    {
        var slanted = new Segment(0, 0, 100, 50);
        Assert.True(slanted.Crosses(new Box(40, 15, 20, 20)));
        Assert.False(slanted.Crosses(new Box(40, 35, 20, 20)));
        Assert.False(slanted.Crosses(new Box(110, 50, 20, 20)));
    }

    /// <summary>About where a label's letters are.</summary>
    private static Box Place(MapLink link)
    {
        var width = link.Label!.Length * 6;
        return new Box(link.LabelX - (width / 2.0), link.LabelY - 9, width, 11);
    }

    /// <summary>Straight ones alone are told apart by the test.</summary>
    private static Segment Line(MapLink link)
    {
        var ends = link.Shape.Split('M', 'L', 'Q', ' ').Skip(1).Select(n => double.Parse(n, CultureInfo.InvariantCulture)).ToList();
        return link.Shape.Contains('Q', StringComparison.Ordinal) ? default : new Segment(ends[0], ends[1], ends[2], ends[3]);
    }

    [Fact]
    public void Each_partition_is_a_field_around_its_members_the_quorate_one_first()
    {
        var model = MapLayout.Of(Samples.Split(), Samples.Now);
        Assert.Equal([true, false], model.Hulls.Select(h => h.Quorate));
        Assert.Equal(["web2"], model.Hulls[1].Members);
        Assert.All(model.Hulls, h => Assert.All(model.Nodes, n =>
            Assert.Equal(h.Members.Contains(n.Name), h.Box.Touches(n.Box))));
    }

    [Fact]
    public void A_silent_node_stands_outside_every_partition_and_its_paths_are_down()
    {
        var model = MapLayout.Of(Samples.FailedOver(), Samples.Now);
        Assert.Equal(("bad", "silent"), (model.Nodes.Single(n => n.Name == "lvs-master").Grade, model.Nodes.Single(n => n.Name == "lvs-master").State));
        Assert.DoesNotContain("lvs-master", model.Hulls.SelectMany(h => h.Members));
        Assert.All(model.Links.Where(l => l.To == "lvs-master" || l.From == "lvs-master"), l => Assert.Equal("down", l.State));
    }

    [Fact]
    public void Every_pair_has_a_line_for_each_path() => Assert.Equal(6 * 2, MapLayout.Of(Samples.Healthy(), Samples.Now).Links.Count);

    [Fact]
    public void Ends_that_disagree_are_one_way()
    {
        var status = Samples.Healthy();
        var deaf = status.Nodes[0] with { Report = status.Nodes[0].Report! with { Peers = [] } };
        var peers = status.Nodes[1].Report!.Peers.Select(p => p with { Paths = [.. p.Paths.Select(x => x with { State = Shared.Contracts.PathState.ReceiveOnly })] });
        var oneWay = status.Nodes[1] with { Report = status.Nodes[1].Report! with { Peers = [.. peers] } };
        var model = MapLayout.Of(status with { Nodes = [deaf, oneWay, .. status.Nodes.Skip(2)] }, Samples.Now);
        Assert.Equal("one-way", model.Links.First(l => l is { From: "lvs-master", To: "lvs-backup" }).State);
    }
}
