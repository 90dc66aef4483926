using Bunit;
using ClusterPortal.Client.Model.Live;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

/// <summary>The picture on the Status page, for each shape of cluster.</summary>
public sealed class PathPictureTests : Circuit
{
    [Fact]
    public void A_failover_moves_the_VIP_and_the_line_but_no_box()
    {
        var before = Columns(Samples.Healthy());
        var after = Columns(Samples.FailedOver());

        Assert.Equal(Places(before), Places(after));
        Assert.Equal(["bad", "good"], after[1].Boxes.Take(2).Select(box => box.Grade));
        Assert.Equal("lvs-backup", Assert.Single(after[1].Boxes, box => box.Vips.Contains(Samples.Vip)).Key);
        Assert.True(Carrying(after[1]).To > Carrying(before[1]).To);

        static IEnumerable<object> Places(IEnumerable<PathColumn> columns) =>
            columns.SelectMany(column => column.Boxes, (column, box) => (object)(column.Top, box.Key, box.Size));
    }

    [Fact]
    public void The_picture_follows_a_service_that_dies_while_the_page_is_open()
    {
        var status = Edits.RunningOn("lvs-master");
        var http = status.Topology.VirtualServices[0];
        var withDeadApi = status.Topology with { VirtualServices = [http, http with { Name = "api", Port = 8080 }] };
        Portal.Status = status;
        var page = Visit();
        Assert.Equal("Servers of http", page.Find(".path .servers h3").TextContent);

        Portal.Push(status with { Topology = withDeadApi });

        page.WaitForAssertion(() => Assert.Equal("Servers of api", page.Find(".path .servers h3").TextContent));
    }

    [Fact]
    public void A_VIP_that_no_node_holds_stands_with_the_clients()
    {
        Portal.Status = Edits.WithoutQuorum();

        Assert.Equal(Samples.Vip, Visit().Find(".path .unheld .vip").TextContent);
    }

    [Fact]
    public void One_dead_service_among_many_fails_only_some_clients() =>
        Assert.Equal("Level_Partial", Columns(SamplesLarge.Status("shops"))[0].Boxes[0].State.Text.Key);

    [Fact]
    public void A_plain_pair_has_no_column_of_services() =>
        Assert.Equal(["clients", "nodes"], Columns(SamplesShapes.Pair()).Select(column => column.Kind));

    [Fact]
    public void Resources_stand_in_their_start_order() =>
        Assert.Equal(["files", "apache"], Columns(SamplesShapes.WebOnNfs())[^1].Boxes.Select(box => box.Title.Key));

    [Fact]
    public void Hypervisors_name_their_machines_and_have_no_clients()
    {
        var columns = Columns(SamplesShapes.Machines());

        Assert.Equal(["mail", "build"], columns[0].Boxes[0].Groups);
        Assert.Equal(5, columns[1].Lines.Count(line => line.Flow == Flow.Carries));
    }

    [Fact]
    public void A_database_has_a_box_for_each_copy_and_traffic_reaches_only_the_primary()
    {
        var copies = Columns(SamplesShapes.Database())[^1];

        Assert.Equal(["Copies_Primary", "Copies_Replicating", "Copies_Behind"], copies.Boxes.Select(box => box.State.Text.Key));
        Assert.Equal(copies.Lines.Min(line => line.To), Carrying(copies).To);
    }

    [Fact]
    public void A_long_column_begins_with_its_faults_and_links_to_the_rest()
    {
        Portal.Status = SamplesShapes.Wide();

        var page = Visit();

        Assert.Equal("n7", page.Find(".path .nodes a").TextContent);
        Assert.Equal("10.1.0.42", page.Find(".path .servers a").TextContent);
        Assert.Equal(["13 more", "195 more"], page.FindAll(".path .rest").Select(link => link.TextContent));
        Assert.Equal("clusters/web-pair/services/http", page.Find(".servers .rest").GetAttribute("href"));
    }

    [Fact]
    public void The_worst_service_opens_its_servers_until_the_user_chooses_another()
    {
        Portal.Status = SamplesLarge.Status("shops");
        var page = Visit();
        Assert.Equal("Servers of shop-666", page.Find(".path .servers h3").TextContent);

        page.Find(".path [title='Servers of shop-042']").Click();

        Assert.Equal("Servers of shop-042", page.Find(".path .servers h3").TextContent);
    }

    [Fact]
    public void The_width_of_a_line_is_its_rate()
    {
        var status = Samples.Healthy().With("lvs-master", report =>
        {
            var service = report.Table.Services[0];
            var busy = service.Destinations[0] with { Statistics = new() { ConnectionsPerSecond = 100 } };
            var quiet = busy with { Remote = "192.168.2.253:80", Statistics = new() { ConnectionsPerSecond = 40 } };
            return report with { Checks = [], Table = report.Table with { Services = [service with { Destinations = [busy, quiet] }] } };
        });

        var widths = Columns(status).SelectMany(column => column.Lines).Where(line => line.Flow == Flow.Carries).Select(line => line.Width);

        Assert.Equal([14, 14, 10, 4], widths);
    }

    private static IReadOnlyList<PathColumn> Columns(ClusterStatus status) => PathLayout.Of(status, Samples.Now).Columns;

    private static PathLine Carrying(PathColumn column) => column.Lines.Single(line => line.Flow == Flow.Carries);
}
