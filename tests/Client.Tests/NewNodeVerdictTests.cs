using Bunit;
using ClusterPortal.Client.Components;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Tests;

public sealed class NewNodeVerdictTests : Circuit
{
    [Fact]
    public void A_node_that_was_never_enrolled_is_not_lost_and_the_banner_says_how_to_install_its_agent()
    {
        var banner = Banner(Cluster(members: 3, nodes: 4, needed: 3, total: 4));
        Assert.Equal("A node has no agent yet", banner.Find("strong").TextContent);
        Assert.Contains("No agent is enrolled on web2. Create its install command, and run it",
            banner.Markup, StringComparison.Ordinal);
        Assert.Equal("clusters/web-pair/map#problems", banner.Find("a").GetAttribute("href"));
        Assert.DoesNotContain("previous", banner.Markup, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lost_node_comes_first_and_is_named_alone()
    {
        var status = Cluster(members: 2, nodes: 4, needed: 3, total: 5);
        status = status with { Nodes = [.. status.Nodes.Select(n => n.Name == "web1" ? n with { Enrolled = true } : n)] };
        var verdict = ClusterJudge.Verdict(status, Samples.Now);
        Assert.Equal(("node-lost", "web1"), (verdict.Word, verdict.Data["nodes"]));
    }

    [Theory]
    [InlineData("en", 2, 3, "Until web1 has joined, the previous quorum rule applies: 1 of 2 votes is enough, so a link failure can cause")]
    [InlineData("zh-Hans", 2, 3, "在 web1 加入之前，仍按原仲裁规则运行：2 票中有 1 票即可，因此链路故障可能导致脑裂。")]
    [InlineData("en", 1, 2, "The votes of lvs-backup count only once they have joined. Until then, quorum needs 1 of 1.")]
    public void The_banner_says_why_the_agents_still_count_by_the_previous_rule(string culture, int members, int nodes, string expected)
    {
        Use(culture);
        Assert.Contains(expected, Banner(Cluster(members, nodes, needed: 1, total: members)).Markup, StringComparison.Ordinal);
    }

    [Fact]
    public void After_too_many_voters_were_removed_the_banner_says_so_and_nothing_is_moving()
    {
        var pair = Cluster(members: 2, nodes: 2, needed: 3, total: 4);
        var nodes = pair.Nodes
            .Select(n => n with { Report = n.Report! with { Membership = n.Report.Membership with { Quorate = false } } });
        var stalled = Samples.Story() with { Finished = false, To = null, StartedAt = Samples.Now.AddMinutes(-2) };
        var banner = Banner(pair with { Nodes = [.. nodes], Failovers = [stalled] }).Markup;
        Assert.Contains("still count the votes of removed nodes: they have 2 and need 3.", banner, StringComparison.Ordinal);
        Assert.Contains("No node has taken over 192.168.2.254; the failover began 2 min ago.", banner, StringComparison.Ordinal);
    }

    [Fact]
    public void A_group_that_came_back_on_the_same_node_has_not_moved()
    {
        var banner = Banner(Samples.Healthy() with { Failovers = [Samples.Story() with { To = "lvs-master" }] });
        Assert.Contains("192.168.2.254 was started on lvs-master", banner.Markup, StringComparison.Ordinal);
    }

    /// <summary>The first nodes are members and count as given; the others have no agent.</summary>
    private static ClusterStatus Cluster(int members, int nodes, int needed, int total)
    {
        var all = Samples.Healthy();
        var counted = new MembershipReport
        {
            Partition = [.. all.Nodes.Take(members).Select(n => n.Name)],
            Quorate = true,
            Votes = members,
            VotesNeeded = needed,
            VotesTotal = total,
        };
        return all with
        {
            Topology = all.Topology with { Nodes = [.. all.Topology.Nodes.Take(nodes)], VirtualServices = [] },
            Nodes = [.. all.Nodes.Take(nodes).Select((n, i) => i < members
                ? n with { Report = n.Report! with { Membership = counted, Checks = [], Table = new() } }
                : new NodeStatus { Name = n.Name })],
        };
    }

    private IRenderedComponent<VerdictBanner> Banner(ClusterStatus status)
    {
        Portal.Status = status;
        return Visit().FindComponent<VerdictBanner>();
    }
}
