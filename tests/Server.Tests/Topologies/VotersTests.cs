using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

/// <summary>Who votes changes again only when everybody knows of the last change.</summary>
public sealed class VotersTests
{
    private static readonly ClusterTopology Topology = Samples.Topology("c");
    private static readonly ClusterTopology WithoutWeb2 = Topology with { Nodes = [.. Topology.Nodes.SkipLast(1)] };

    /// <summary>Revision 2 has changed the voters, and everybody has reported it.</summary>
    private static readonly ClusterStatus Known = Picture(revision: 2);

    [Fact]
    public void What_is_no_change_of_voters_never_waits()
    {
        Assert.False(VoterSet.Differs(Topology,
            Topology with { Timing = new Timing { DeadtimeMs = 9_000 }, Quorum = Topology.Quorum with { AcceptSplitRisk = true } }));
        Assert.Null(Voters.Refusal(Head(), Topology with { Groups = [] }, Picture(revision: 1)));
    }

    [Fact]
    public void Every_way_to_count_otherwise_is_a_change_of_voters()
    {
        ClusterTopology[] others =
        [
            WithoutWeb2,
            Topology with { Nodes = [Topology.Nodes[0] with { Votes = 2 }, .. Topology.Nodes.Skip(1)] },
            Topology with { Quorum = Topology.Quorum with { Policy = QuorumPolicy.TwoNode } },
            Topology with { Quorum = Topology.Quorum with { Witness = "web1" } },
        ];
        Assert.All(others, o => Assert.True(VoterSet.Differs(Topology, o)));
        Assert.All(others, o => Assert.Null(Voters.Refusal(Head(), o, Known)));
    }

    [Fact]
    public void Whoever_may_not_know_the_last_change_holds_up_the_next()
    {
        Assert.Contains("web1 may not", Refusal(Known.With("web1", r => r with { RevisionNumber = 1 })), StringComparison.Ordinal);
        Assert.Contains("web1 may not", Refusal(Known.WithNode("web1", n => n with { Report = null })), StringComparison.Ordinal);
        Assert.Contains("gone may not", Refusal(Known with { Leaving = ["gone"] }), StringComparison.Ordinal);
        Assert.Contains("lb1, lb2, web1, web2 may not", Refusal(Picture(revision: 1)), StringComparison.Ordinal); // a picture from before the change
        Assert.Null(Refusal(Known.WithNode("web1", n => n with { Enrolled = false, Report = null }))); // never was one
    }

    [Fact]
    public void A_removal_that_would_end_the_quorum_is_refused_unless_there_is_none()
    {
        var half = Topology with { Nodes = [.. Topology.Nodes.Take(2)] };
        Assert.StartsWith("Removing web1, web2 would stop the cluster: 2 votes would remain, and the change needs 3.",
            ChangeGuards.Refusal(Topology, half, Known)?.Message, StringComparison.Ordinal);

        var lost = Topology.Nodes.Aggregate(Known,
            (status, node) => status.With(node.Name, r => r with { Membership = r.Membership with { Quorate = false } }));
        Assert.Null(ChangeGuards.Refusal(Topology, half, lost));
    }

    private static string? Refusal(ClusterStatus status) => Voters.Refusal(Head(), WithoutWeb2, status)?.Message;

    private static ClusterStatus Picture(long revision)
    {
        var picture = Pictures.Healthy(Topology, "lb1");
        return picture with { Cluster = picture.Cluster with { Revision = revision }, Nodes = [.. picture.Nodes.Select(n => n with { Report = n.Report! with { RevisionNumber = revision } })] };
    }

    private static ClusterHead Head() => new(
        Guid.Empty, "c", Pictures.Now, 1, new RevisionEnvelope { ClusterId = Guid.Empty, Number = 2, Document = "", Hash = "000000000000", PreviousHash = "", Signature = "" }, Topology, new KeyRing { SendWith = 1, Keys = [] }, "", VotersSince: 2);
}
