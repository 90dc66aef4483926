using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Trials;

/// <summary>A rollout ends on a fault that costs the failover, and waits only for what concerns the harmed group.</summary>
public sealed class FailoverLossTests
{
    private static readonly FenceDevice Switch = new() { Name = "pdu", Agent = "fence_apc", Nodes = ["lb1"] };
    private static readonly Group Mail = new() { Name = "mail", Resources = [new IpResource { Name = "mx", Address = "192.0.2.101" }] };
    private static readonly ClusterTopology Sample = Samples.Topology("c");
    private static readonly ClusterTopology Topology = Sample with { FenceDevices = [Switch], Groups = [.. Sample.Groups, Mail] };
    private static readonly ClusterTopology Mistyped = Topology with { FenceDevices = [Switch with { Agent = "fence_apc_snmp" }] };
    private static readonly DateTimeOffset Earlier = Pictures.Now.AddMinutes(-5);

    [Theory]
    [InlineData(true, false, "Suspect: lb2 can no longer use the fence device pdu (denied)")]
    [InlineData(true, true, null)]
    [InlineData(false, false, null)]
    public void An_altered_fence_device_must_work_as_it_did(bool worked, bool works, string? expected) =>
        Assert.Equal(expected, Judge(Tested(worked, Earlier), Tested(works, Pictures.Now), Mistyped));

    [Fact]
    public void The_result_of_the_previous_declaration_does_not_count() => Assert.Equal(
        "Pending: lb2 has not tested the fence device pdu yet", Judge(Tested(ok: true, Earlier), Tested(ok: true, Earlier), Mistyped));

    [Theory]
    [InlineData("host", "Suspect: no other node can take over vip any more")]
    [InlineData("standby", null)]
    public void A_standby_that_becomes_unfit_is_harm_unless_the_operator_said_so(string reason, string? expected) =>
        Assert.Equal(expected, Judge(Planned(new("lb2", "possible", 50, "lower-score")), Planned(new("lb2", "ruled-out", null, reason))));

    [Fact]
    public void A_plain_change_gets_the_same_finding_but_only_warns()
    {
        var watch = new ServiceWatch(ClusterView.Of(Planned(new("lb2", "possible", 50, "lower-score"))), new([], []), revision: 1);
        var now = ClusterView.Of(Planned(new("lb2", "ruled-out", null, "failed")));

        Assert.Null(watch.Next(now, TimeSpan.Zero));
        Assert.Equal(ServiceResult.Confirmed, watch.Next(now, TimeSpan.FromSeconds(1)));
        Assert.Contains("no other node can take over vip any more", watch.Reasons(now), StringComparer.Ordinal);
        Assert.All(watch.Reasons(now), reason => Assert.NotNull(KeyedText.Of(reason)));
    }

    [Fact]
    public void A_plain_change_waits_for_the_slow_stop_of_a_renamed_group()
    {
        var before = Pictures.Healthy(Sample with { Groups = [Mail], VirtualServices = [] }, "lb1");
        var renamed = before with { Topology = before.Topology with { Groups = [Mail with { Name = "post" }] } };
        var now = ClusterView.Of(renamed.With("lb1", r => r with { Groups = [new() { Group = "mail", State = GroupState.Stopping }] }));
        var watch = new ServiceWatch(ClusterView.Of(before), new([], []), revision: 1);

        Assert.All(Enumerable.Range(0, 60), second => Assert.Null(watch.Next(now, TimeSpan.FromSeconds(second))));
    }

    [Theory]
    [InlineData(false, "Suspect")]
    [InlineData(true, "Pending")]
    public void Only_a_check_of_a_group_that_it_needs_excuses_a_stopped_group(bool isTied, string kind)
    {
        var mail = Mail with { Constraints = isTied ? [new(ConstraintKind.With, "vip")] : [] };
        var before = Pictures.Healthy(Sample with { Groups = [.. Sample.Groups, mail] }, "lb1");
        var now = before.With("lb1", report => report with
        {
            Groups = [report.Groups[0], new() { Group = "mail", State = GroupState.Stopped }],
            Conditions = [new() { Group = "vip", Name = "address", Kind = ConditionReport.HostKind, State = ConditionState.Pending }],
        });

        Assert.Equal($"{kind}: mail is not running on any node", Judge(before, now));
    }

    private static ClusterStatus Tested(bool ok, DateTimeOffset at) =>
        Pictures.Healthy(Topology, "lb1").With("lb2", report => report with { FenceDevices = [new("pdu", ok, ok ? "" : "denied", at)] });

    private static ClusterStatus Planned(CandidateReport standby) => Pictures.Healthy(Topology, "lb1").With("lb1", report => report with
    {
        Placement = [new() { Group = "vip", Target = "lb1", Candidates = [new("lb1", "chosen", 100, "preferred"), standby] }],
    });

    private static string? Judge(ClusterStatus before, ClusterStatus now, ClusterTopology? draft = null)
    {
        draft ??= before.Topology;
        var baseline = StagedBaseline.Of(before, before.Topology, draft, revision: 2) with { StartedAt = Pictures.Now.AddSeconds(-10) };
        var view = ClusterView.Of(now.With("lb2", report => report with { RevisionNumber = 2 }) with { Topology = draft });
        var finding = HarmTests.Gravest(baseline, view, ["lb2"], isLast: false, TimeSpan.Zero);
        return finding is null ? null : $"{finding.Kind}: {finding.Text}";
    }
}
