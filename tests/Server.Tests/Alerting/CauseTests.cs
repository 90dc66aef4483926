using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>A problem names the cause that the reports know, and its remedy fits that cause.</summary>
public sealed class CauseTests
{
    private static readonly ClusterTopology Topology = Samples.Topology("c");

    [Fact]
    public void A_partitioned_node_names_its_lost_carrier()
    {
        ConditionReport lack = new()
        {
            Group = "vip",
            Name = "address",
            Kind = ConditionReport.HostKind,
            State = ConditionState.Failing,
            Detail = "eth0 has no carrier",
        };
        var status = Pictures.Healthy(Topology, "lb1").With("lb1", r => r.Serving())
            .With("lb2", r => r with { Membership = new() { Partition = ["lb2"] }, Conditions = [lack] });

        var problem = Assert.Single(ClusterView.Of(status).Problems);
        Assert.EndsWith("It reports: eth0 has no carrier", problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "web1 is lost: its machine answers health checks, but its agent sends no heartbeats.")]
    [InlineData(59, "web1 is lost: it is not a member of the cluster.")]
    public void A_hung_agent_is_told_from_a_dead_machine_by_a_later_check(int checkedSecondsAgo, string message)
    {
        var status = WithoutWeb1().With("lb1",
            r => r with { Checks = [.. r.Checks.Select(check => check with { At = r.At.AddSeconds(-checkedSecondsAgo) })] });

        Assert.Equal(message, ClusterView.Of(status).Problems.Single(p => p.Code == ProblemCode.NodeLost).Message);
    }

    [Fact]
    public void A_real_server_on_a_lost_node_has_the_remedy_of_that_node()
    {
        var problems = ClusterView.Of(WithoutWeb1("192.0.2.21:80", "192.0.2.22:80")).Problems;
        var remedies = problems.ToDictionary(p => p.Key, p => p.Remedy.Message, StringComparer.Ordinal);

        Assert.Equal(remedies["node-lost:web1"], remedies["server-down:192.0.2.21:80"]);
        Assert.StartsWith("Start the service on the real server", remedies["server-down:192.0.2.22:80"], StringComparison.Ordinal);
    }

    [Fact]
    public void The_certificate_of_a_standby_is_named_with_its_node()
    {
        var test = new PortTest("vip", "lb2", 443) { CertificateEnds = Pictures.Now.AddDays(10) };
        var status = Pictures.Healthy(Topology, "lb1").With("lb1", r => r.Serving() with { PortTests = [test] });

        var problem = Assert.Single(ClusterView.Of(status).Problems, one => one.Code == ProblemCode.CertificateExpired);
        Assert.StartsWith("The certificate of lb2 expires on 2026-12-28.", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_cannot_add_a_VIP_is_told_how_to_get_the_capability()
    {
        var detail = Sentence.Text($"the agent lacks the capability CAP_NET_ADMIN, so it cannot add a VIP");
        var lack = new ConditionReport { Group = "vip", Name = "address", Kind = ConditionReport.HostKind, Detail = detail };
        var status = Pictures.Healthy(Topology, "lb1").With("lb1", r => r.Serving())
            .With("lb2", r => r with { Conditions = [lack with { State = ConditionState.Failing }] });

        var problem = Assert.Single(ClusterView.Of(status).Problems, one => one.Code == ProblemCode.ConditionFailed);
        Assert.Contains("systemctl restart", problem.Remedy.Message, StringComparison.Ordinal);
    }

    /// <summary>Its last heartbeat came a minute ago.</summary>
    private static ClusterStatus WithoutWeb1(params string[] down) => Topology.Nodes.Aggregate(Pictures.Healthy(Topology, "lb1"),
            (status, node) => status.With(node.Name, r => r with
            {
                Membership = r.Membership with { Partition = ["lb1", "lb2", "web2"] },
                Peers = [.. r.Peers.Select(peer => peer.Node == "web1" ? peer with { Up = false, LastHeardMs = 60_000 } : peer)],
            }))
        .WithNode("web1", node => node with { ReportedAt = Pictures.Now.AddMinutes(-1) })
        .With("lb1", r => r.Serving().Directing(Topology.VirtualServices[0], down));
}
