using Bunit;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests;

/// <summary>Work that is under way reads neither as done nor as a fault.</summary>
public sealed class PlannedWorkTests : Circuit
{
    [Fact]
    public void A_new_VIP_waits_for_the_rollout_on_every_page()
    {
        const string waits = "192.168.2.240 waits for the rollout.";
        var status = Edits.RunningOn("lvs-master").RollingOut();
        var group = status.Topology.Groups[0];
        group = group with { Resources = [.. group.Resources, new IpResource { Name = "new", Address = "192.168.2.240" }] };
        status = status with { Cluster = status.Cluster with { Revision = 13 } };
        Portal.Status = status with { Topology = status.Topology with { Groups = [group] } };

        var page = Visit();

        Assert.Matches("192.168.2.254 is on lvs-master.*" + waits, page.Find(".verdict").TextContent);
        Assert.Empty(page.FindAll(".path .unheld"));
        Assert.Equal(waits, ClusterView.Of(Portal.Status).Served.All[1].Message);
        Assert.True(ResourceRow.Of(group, Portal.Status, Samples.Now)[^1] is { Node: null, Detail: waits });
        Assert.Equal(Samples.Vip, Assert.Single(Visit("services").FindAll(".group .tag.vip")).TextContent);
        Assert.Empty(ClusterView.Of(Portal.Status with { Operations = [] }).PendingAddresses);
    }

    [Fact]
    public void A_missing_standby_names_the_planned_work()
    {
        CandidateReport[] candidates = [new("lvs-master", "ruled-out", null, "standby"), new("lvs-backup", "chosen", 100, "preferred")];
        var plan = new PlacementReport { Group = "lvs", Target = "lvs-backup", Candidates = candidates };
        Portal.Status = MasterOutOfService(Edits.RunningOn("lvs-backup").WithPlan(plan));

        Assert.StartsWith("A node is out of service Out of service for planned work: lvs-master.", Visit().Find(".verdict p").TextContent);
        Assert.True(ClusterView.Of(Portal.Status).Verdict is { Grade: "warn", Word: "degraded" });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_real_server_on_a_node_is_out_of_service_with_it(bool isOff)
    {
        var row = Samples.Healthy().Nodes[0].Report!.Table.Services[0];
        row = row with { Destinations = [row.Destinations[0], row.Destinations[0] with { Remote = "192.168.2.253:80" }] };
        var status = isOff ? Samples.FailedOver().Calm() : Edits.RunningOn("lvs-backup");
        Portal.Status = MasterOutOfService(status).With("lvs-backup", r => r with { Table = r.Table with { Services = [row] } });

        var page = Visit();

        Assert.Matches("(?si)lvs-master.*out of service", page.Find(".path .servers").TextContent);
        Assert.Contains("lvs-master: out of service", page.Find(".figures").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void Drained_servers_need_no_attention()
    {
        var status = Samples.Healthy();
        var service = status.Topology.VirtualServices[0];
        var drained = service with { RealServers = [.. service.RealServers.Select(server => server with { Drain = true })] };
        Portal.Status = status with { Topology = status.Topology with { VirtualServices = [drained] } };

        Assert.Matches(@"\d drained", Visit().Find(".figures").TextContent);
    }

    private static ClusterStatus MasterOutOfService(ClusterStatus status)
    {
        var master = status.Topology.Nodes[0] with { Standby = true, OutOfService = new() { Standby = true } };
        var left = status.With(master.Name, report => report with { Groups = [new() { Group = "lvs", State = GroupState.Stopped }] });
        return left with { Topology = status.Topology with { Nodes = [master, .. status.Topology.Nodes.Skip(1)] } };
    }
}
