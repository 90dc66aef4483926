using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests;

/// <summary>The verdict names all that it is about, and tells planned work from a fault.</summary>
public sealed class WholeVerdictTests : Circuit
{
    private static readonly TextBook<Strings> Texts = new();

    [Theory]
    [InlineData(GroupState.Stopped, "A node is out of service")]
    [InlineData(GroupState.Started, "A node is lost")]
    [InlineData(null, "A node is lost")]
    public void A_node_is_off_as_planned_only_if_it_has_reported_its_handover(GroupState? last, string title)
    {
        var status = Samples.FailedOver();
        var left = status.Topology.Nodes[0] with { Standby = true, OutOfService = new() { Standby = true } };
        var report = last is { } state ? status.Nodes[0].Report! with { Groups = [new() { Group = "lvs", State = state }] } : null;
        Portal.Status = status with
        {
            Topology = status.Topology with { Nodes = [left, .. status.Topology.Nodes.Skip(1)] },
            Nodes = [status.Nodes[0] with { Report = report }, .. status.Nodes.Skip(1)],
        };

        Assert.Equal(title, Visit().Find(".verdict strong").TextContent);
        Assert.Equal(title, Render<Overview>().Find(".standing .pill").TextContent);
        Assert.True(ClusterView.Of(Portal.Status).Verdict is { Grade: "warn", Word: "node-lost" });
    }

    [Fact]
    public void Every_dead_service_is_named()
    {
        var view = WithDead("http", "api");

        Assert.Equal("Several services have no real server left", Texts.Title(view.Verdict));
        Assert.Equal("No real server takes the clients of api, http.", Texts.Sentence(view.Verdict));
        Assert.Equal("api", view.Verdict.Data["service"]);
        Assert.Equal(ServiceLevel.EstimatedDown, view.Levels.OfCluster());
    }

    [Fact]
    public void One_dead_service_of_two_fails_some_requests_of_its_group()
    {
        var levels = WithDead("api").Levels;

        Assert.Equal(ServiceLevel.Partial, levels.Now("lvs"));
        Assert.Equal(ServiceLevel.Partial, levels.OfCluster());
    }

    [Theory]
    [InlineData(FailbackMode.Off, ProblemSeverity.Info)]
    [InlineData(FailbackMode.After, ProblemSeverity.Warning)]
    [InlineData(FailbackMode.On, ProblemSeverity.Warning)]
    public void A_pin_is_a_warning_only_if_its_release_would_move_the_group(FailbackMode failback, ProblemSeverity severity)
    {
        CandidateReport[] candidates = [new("lvs-master", "possible", 100, "lower-score"), new("lvs-backup", "chosen", 50, "move")];
        var status = Edits.RunningOn("lvs-backup")
            .WithPlan(new PlacementReport { Group = "lvs", Target = "lvs-backup", Candidates = candidates });

        var view = ClusterView.Of(status with { Topology = status.Topology with { Failback = new() { Mode = failback } } });

        Assert.Equal(severity, Assert.Single(view.Problems, problem => problem.Code == ProblemCode.GroupPinned).Severity);
    }

    [Fact]
    public void A_pin_names_all_its_VIPs_and_outweighs_the_scores()
    {
        IpResource second = new() { Name = "second", Address = "192.168.2.240" };
        CandidateReport[] candidates = [new("lvs-master", "possible", 100, "lower-score"), new("lvs-backup", "chosen", 50, "move")];
        var status = Edits.RunningOn("lvs-backup")
            .WithPlan(new PlacementReport { Group = "lvs", Target = "lvs-backup", Candidates = candidates })
            .With("lvs-backup", own => own with { Addresses = [own.Addresses[0], own.Addresses[0] with { Address = second.Address }] });
        var group = status.Topology.Groups[0];
        group = group with { Resources = [.. group.Resources, second], Failback = new() { Mode = FailbackMode.On } };
        Portal.Status = status with { Topology = status.Topology with { Groups = [group] } };

        Assert.Contains("pinned 192.168.2.254, 192.168.2.240 to lvs-backup", Visit().Find(".verdict").TextContent);
        var table = Render<Components.CandidateTable>(p => p.Add(one => one.Candidates, candidates));
        Assert.Contains("the group is pinned to lvs-backup", table.Find("tbody tr").TextContent);
    }

    [Theory]
    [InlineData("traffic")]
    [InlineData("health-path")]
    [InlineData("neighbour")]
    [InlineData("ping")]
    [InlineData("port")]
    [InlineData("rare-check")]
    public void The_evidence_names_its_subject(string evidence)
    {
        Dictionary<string, string> data = new(StringComparer.Ordinal) { ["clients"] = "served", ["evidence"] = evidence };

        Assert.Matches("^(The|Clients) ", Texts.Clients(data));
    }

    [Fact]
    public void One_connection_is_never_in_the_plural() => Assert.All(Texts.GetAllStrings(includeParentCultures: true),
        text => Assert.DoesNotMatch(@"\{connections\} (\w+ )?connections", text.Value));

    private static ClusterView WithDead(params string[] dead)
    {
        var status = Samples.Healthy().Calm();
        var http = status.Topology.VirtualServices[0];
        var topology = status.Topology with { VirtualServices = [http with { Name = "api", Port = 8080 }, http] };
        return ClusterView.Of(status.WithAll(Directing) with { Topology = topology });

        NodeReport Directing(NodeReport report)
        {
            var rows = report.Table.Services.SelectMany(row => new[] { row with { Name = "api", Local = Samples.Vip + ":8080" }, row })
                .Select(row => dead.Contains(row.Name, StringComparer.Ordinal) ? row with { Destinations = [] } : row);
            return report with { Table = report.Table with { Services = [.. rows] } };
        }
    }
}
