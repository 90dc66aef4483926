using Bunit;
using ClusterPortal.Client.Components;
using ClusterPortal.Client.Model.Live;
using ClusterPortal.Client.Model.Timeline;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Tests;

/// <summary>What the headline, the failover's page and the open alerts say of one incident.</summary>
public sealed class FailoverRecordTests : Circuit
{
    [Fact]
    public void The_return_of_the_lost_node_does_not_stretch_the_timeline()
    {
        var returned = new FailoverLane("node", "lvs-master", [new("silent", "", 0, 90_000), new("up", "", 90_000, null)]);

        var model = TimelineLayout.Of(Samples.Story() with { Lanes = [returned] }, nowMs: 100_000);

        Assert.InRange(model.EndMs, 312, 400);
        Assert.Equal("silent", Assert.Single(model.Lanes[0].Bars).State);
    }

    [Fact]
    public void The_figure_the_timeline_and_the_headline_have_the_downtime_of_the_worst_group()
    {
        var quick = Samples.Story() with { ClientGapMs = null, DowntimeMs = 20 };
        Portal.Status = Samples.FailedOver() with { Failovers = [quick, quick with { DowntimeMs = 110 }] };

        var page = Render<IncidentDetail>(p => p.Add(f => f.Cluster, "web-pair").Add(f => f.Id, quick.Id));

        Assert.Equal("110 ms", page.Find("#downtime").TextContent);
        Assert.Equal("110 ms downtime", page.Find(".timeline .on-gap").TextContent);
        Assert.Equal(110, HeadlineOf(Portal.Status).Move!.DowntimeMs);
    }

    [Fact]
    public void The_headline_names_a_running_drill()
    {
        var drill = new ClusterOperation
        {
            Id = Guid.Empty,
            Kind = OperationKind.Drill,
            Subject = "Friday",
            By = "admin",
            StartedAt = Samples.Now.AddSeconds(-9),
            State = OperationState.Running,
        };

        Assert.Contains("“Friday”", HeadlineOf(Samples.Split() with { Operations = [drill] }).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Missing_agents_are_an_outage_only_in_a_cluster_that_has_run()
    {
        var others = Samples.Healthy().Nodes.Skip(1).Select(node => new NodeStatus { Name = node.Name });
        var status = Samples.Healthy() with { Nodes = [Samples.Node("lvs-master", ["lvs-master"], null), .. others] };
        Assert.Equal("bad", HeadlineOf(status).Grade);

        var judged = ClusterView.Judged(status with { HasNeverRun = true }, null);
        var transmitted = judged with { HasNeverRun = false };

        Assert.DoesNotContain(judged.Problems!, problem => problem.Severity == ProblemSeverity.Critical);
        Assert.All([judged, transmitted], one => Assert.Equal("1 of 4 agents installed", HeadlineOf(one).Title));
    }

    [Fact]
    public void A_healthy_headline_counts_the_drained_servers()
    {
        var status = Balancing();
        var service = status.Topology.VirtualServices[0];
        service = service with { RealServers = [.. service.RealServers.Select((server, i) => server with { Drain = i < 2 })] };

        var headline = HeadlineOf(status with { Topology = status.Topology with { VirtualServices = [service] } });

        Assert.Contains($"2 of {service.RealServers.Count} real servers are drained.", headline.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_headline_calls_a_real_server_by_its_name()
    {
        var failed = new CheckReport { Service = "http", RealServer = "192.168.2.252:80", State = CheckState.Down };
        var passed = failed with { RealServer = "192.168.2.253:80", State = CheckState.Up };
        var status = Balancing();
        var service = status.Topology.VirtualServices[0];
        service = service with { RealServers = [.. service.RealServers.Select(one => one with { Name = "web" + one.Address[^3..] })] };
        status = status with { Topology = status.Topology with { VirtualServices = [service] } };

        var headline = HeadlineOf(status.With("lvs-master", report => report with { Checks = [failed, passed] }));

        Assert.StartsWith("Real server web252 (192.168.2.252:80) of http", headline.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("lb1", 1)]
    [InlineData("lb2", 0)]
    public void An_alert_stands_under_its_cause_while_that_is_open(string lost, int nested)
    {
        var follows = new Dictionary<string, string>(StringComparer.Ordinal) { ["follows"] = "node-lost:lb1" };
        ClusterAlert[] open =
        [
            new(ProblemCode.NoStandby, "vip", Samples.Now, follows),
            new(ProblemCode.NodeLost, lost, Samples.Now, new Dictionary<string, string>(StringComparer.Ordinal)),
        ];

        var list = Render<OpenAlerts>(p => p.Add(a => a.Alerts, open).Add(a => a.Now, Samples.Now));

        Assert.Equal((2, nested), (list.FindAll("li").Count, list.FindAll("li li").Count));
    }

    private static ClusterStatus Balancing() => Samples.Healthy().Nodes.Aggregate(Samples.Healthy(), (status, node) =>
        status.With(node.Name, report => report with { Warnings = [], Checks = [], Table = report.Table with { Forwarded = true } }));

    private Headline HeadlineOf(ClusterStatus status) =>
        Headline.Of(ClusterView.Of(status), Samples.Now, Services.GetRequiredService<IStringLocalizer<Strings>>());
}
