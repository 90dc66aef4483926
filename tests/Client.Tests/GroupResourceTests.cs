using Bunit;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests;

public sealed class GroupResourceTests : Circuit
{
    [Fact]
    public void A_new_resource_is_not_started_on_a_node_that_lacks_its_revision()
    {
        var status = Samples.Healthy();
        var group = status.Topology.Groups[0];
        var rows = ResourceRow.Of(group with { Resources = [group.Resources[0], new SystemdResource { Name = "app", Unit = "app" }] },
            status with { Cluster = status.Cluster with { Revision = status.Cluster.Revision + 1 } }, Samples.Now);
        Assert.Equal([GroupState.Started, GroupState.Stopped], rows.Select(row => row.State));
    }

    [Fact]
    public void A_groups_page_lists_each_resource_with_its_state_and_its_last_error_on_any_node()
    {
        var status = Samples.Healthy();
        var group = status.Topology.Groups[0];
        var apache = new ResourceReport
        {
            Resource = "apache",
            Group = group.Name,
            State = GroupState.Started,
            Detail = "active (running)",
        };
        var failure = apache with { State = GroupState.Failed, Detail = "exit code 1: <port in use>", Since = Samples.Now };
        Resource[] resources =
        [
            group.Resources[0],
            new SystemdResource { Name = "apache", Unit = "apache2" },
            new SystemdResource { Name = "spare", Unit = "spare", Disabled = true },
        ];
        Portal.Status = status with
        {
            Topology = status.Topology with { Groups = [group with { Resources = resources }] },
            Nodes = [.. status.Nodes.Select(node => node with
            {
                Report = node.Name switch
                {
                    "lvs-master" => node.Report! with { Resources = [apache] },
                    "lvs-backup" => node.Report! with { ResourceFailures = [failure] },
                    _ => node.Report,
                },
            })],
        };

        var rows = Visit("groups").FindAll("[aria-label^='Resources'] tbody tr")
            .Select(row => row.Children.Select(cell => cell.TextContent.Trim()).ToArray()).ToList();

        Assert.Equal([resources[0].Name, "lvs-master", "started", "–", "–"], rows[0][..5]);
        Assert.Equal(["apache", "lvs-master", "started", "active (running)"], rows[1][..4]);
        Assert.StartsWith("lvs-backup ", rows[1][4], StringComparison.Ordinal);
        Assert.EndsWith(failure.Detail, rows[1][4], StringComparison.Ordinal);
        Assert.Equal(["spare", "–", "stopped", "–", "–"], rows[2][..5]);
    }
}
