using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests;

/// <summary>Reports of different ages while the VIP goes from lb1 to lb2.</summary>
public sealed class HandoverStatusTests
{
    [Theory]
    [InlineData(false, null, null, false)]
    [InlineData(false, WaitReasons.Start, OrderCause.Move, false)]
    [InlineData(false, WaitReasons.Start, OrderCause.NodeLost, true)]
    [InlineData(false, WaitReasons.LeaseGrants, OrderCause.Move, true)]
    [InlineData(true, null, null, false)]
    [InlineData(true, WaitReasons.Start, OrderCause.Duplicate, true)]
    public void An_orderly_handover_is_critical_only_if_it_lasts(bool twice, string? wait, string? cause, bool isCritical)
    {
        var first = ClusterView.Judged(Picture(twice, wait, cause), earlier: null);
        Assert.Equal(isCritical, first.Verdict!.Grade == "bad");
        Assert.Equal("bad", ClusterView.Judged(first with { At = first.At.AddSeconds(4) }, first.Problems).Verdict!.Grade);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_finds_a_handover_stuck_until_it_ends(bool twice)
    {
        var (memory, stuck) = (new HandoverMemory(), Picture(twice, null, null));
        Assert.Equal([false, false, true, true], ((int[])[0, 2, 4, 64]).Select(IsCritical).ToList());
        memory.Judge(ClusterView.Of(Pictures.Healthy(stuck.Topology, "lb1")));
        Assert.Equal([false, true, false], ((int[])[66, 70, 600]).Select(IsCritical).ToList());

        bool IsCritical(int second) => memory.Judge(ClusterView.Of(MemberStatus.Of(stuck.Topology,
            [.. ClusterView.Of(stuck).Reports.Select(r => r with { At = stuck.At.AddSeconds(second) })]))).Verdict.Grade == "bad";
    }

    [Fact]
    public void Owners_in_different_views_are_split_brain_at_once() => Assert.Equal(ProblemCode.AddressTwice, ClusterView.Of(
        Picture(twice: true, null, null).With("lb1", r => r with { Membership = r.Membership with { ViewMembers = ["lb1"] } }))
        .Verdict.Word);

    private static ClusterStatus Picture(bool twice, string? wait, string? cause)
    {
        return Pictures.Healthy(Samples.Topology("web"), "lb1").With("lb1", Report)
            .With("lb2", r => Report(r) with { Placement = [new() { Group = "vip", Target = "lb2", WaitingFor = wait, Cause = cause }] });

        NodeReport Report(NodeReport report) => (twice ? report.Serving() : report) with
        {
            Groups = [new() { Group = "vip", State = twice ? GroupState.Started : GroupState.Stopped }],
        };
    }
}
