using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Contracts.ObservationState;

namespace ClusterPortal.Server.Tests.Trials;

/// <summary>What was served before a change or a move is served after it. lb1 owns the VIP.</summary>
public sealed class ServedRolloutTests
{
    private static readonly ClusterTopology Lvs = Samples.Topology("web");
    private static readonly IpResource Vip = Lvs.Groups[0].Resources.OfType<IpResource>().Single();
    private static readonly Group Pinged = new() { Name = "vip", Resources = [Vip] };
    private static readonly Group Checked = Pinged with { ClientCheck = new() { Port = 80 } };
    private static readonly VipObservation Arp = Test(ClientTest.Neighbour, Answered);

    [Fact]
    public void Lost_ping_with_working_ARP_rolls_back_only_a_change_of_that_VIP()
    {
        var (before, lost) = (Picture(Pinged, Test(ClientTest.Echo, Answered)), Test(ClientTest.Echo, Failed));
        var altered = Pinged with { Resources = [Vip with { PrefixLength = 25 }] };
        Assert.IsType<RolloutStep.Release>(After(before, Pinged with { Stickiness = 1 }, Arp, lost));
        Assert.IsType<RolloutStep.RollBack>(After(before, altered, Arp, lost));
        Assert.IsType<RolloutStep.Release>(After(Picture(Pinged, Arp, lost), altered, Arp, lost));
    }

    [Fact]
    public void A_check_over_a_cached_ARP_entry_does_not_confirm_an_altered_VIP()
    {
        var passed = Test(ClientTest.Check, Answered);
        var before = Picture(Checked, Arp, passed);
        var altered = Checked with { Resources = [Vip with { Interface = "eth7" }] };
        var stale = ClusterView.Of(Picture(altered, Arp with { AnsweredAt = Pictures.Now.AddSeconds(-1) }, passed));
        var answers = new AnswerWatch(ExpectedAnswer.Of(ClusterView.Of(before), Of(altered)), _ => true);

        Assert.False(answers.Look(stale, TimeSpan.Zero)?.IsLost);
        Assert.IsType<RolloutStep.Watch>(After(before, altered, Test(ClientTest.Neighbour, Pending), passed));
        Assert.IsType<RolloutStep.RollBack>(After(before, altered, Test(ClientTest.Neighbour, Failed), passed));
        Assert.IsType<RolloutStep.Release>(After(before, altered, Arp, passed));
    }

    [Fact]
    public void A_rollout_needs_a_new_answer_unless_it_removes_the_check()
    {
        var (passed, failed) = (Test(ClientTest.Check, Answered), Test(ClientTest.Check, Failed));
        var (before, edited) = (Picture(Checked, passed), Checked with { Stickiness = 1 });
        Assert.IsType<RolloutStep.Release>(After(before, edited, passed));
        Assert.IsType<RolloutStep.Watch>(After(before, edited, passed with { AnsweredAt = Pictures.Now.AddSeconds(-1) }));
        Assert.IsType<RolloutStep.Watch>(After(before, edited, Test(ClientTest.Check, Pending)));
        Assert.IsType<RolloutStep.RollBack>(After(before, edited, failed));
        Assert.IsType<RolloutStep.RollBack>(After(before, Checked with { ClientCheck = new() { Port = 81 } },
            Test(ClientTest.Echo, Answered), failed with { Worked = false }));
        Assert.IsType<RolloutStep.Release>(After(before, Pinged, Arp));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_check_that_has_never_passed_is_a_warning_of_a_plain_change(bool replacesOne)
    {
        var echo = Test(ClientTest.Echo, Answered);
        var before = replacesOne ? Picture(Checked, echo, Test(ClientTest.Check, Answered)) : Picture(Pinged, echo);
        var failed = Test(ClientTest.Check, Failed) with { Worked = false, Detail = "refused" };
        var after = ClusterView.Of(Picture(Pinged with { ClientCheck = new() { Port = 81 } }, echo, failed));
        var watch = new ServiceWatch(ClusterView.Of(before), new([], TopologyDiff.Compute(before.Topology, after.Status.Topology)), 1);

        Assert.Null(watch.Next(after, TimeSpan.Zero));
        Assert.Equal(ServiceResult.Confirmed, watch.Next(after, TimeSpan.FromSeconds(1)));
        Assert.Equal([$"the new check of {Vip.Address} does not pass yet on web1: refused"], watch.Warnings);

        var undecided = ClusterView.Of(Picture(after.Status.Topology.Groups[0], echo, Test(ClientTest.Check, Pending)));
        Assert.Null(watch.Next(undecided, TimeSpan.FromSeconds(2)));
        Assert.Equal(ServiceResult.Confirmed, watch.Next(undecided, AnswerWatch.LongestRetry));
        Assert.Equal([$"the new check of {Vip.Address} does not pass yet"], watch.Warnings);
    }

    [Fact]
    public void A_first_check_that_fails_is_a_warning_although_nothing_was_verified_before()
    {
        var before = Picture(Pinged);
        var failed = Test(ClientTest.Check, Failed) with { Worked = false, Detail = "refused" };
        var after = ClusterView.Of(Picture(Checked, failed));
        var watch = new ServiceWatch(ClusterView.Of(before), new([], TopologyDiff.Compute(before.Topology, after.Status.Topology)), 1);

        watch.Next(after, TimeSpan.Zero);

        Assert.Equal(ServiceResult.Confirmed, watch.Next(after, TimeSpan.FromSeconds(1)));
        Assert.Equal([$"the new check of {Vip.Address} does not pass yet on web1: refused"], watch.Warnings);
        Assert.IsType<RolloutStep.Release>(After(before, Checked, failed));
    }

    [Fact]
    public void The_failure_of_a_check_is_not_held_against_its_correction()
    {
        var failed = Test(ClientTest.Check, Failed) with { Worked = false, Since = Pictures.Now.AddMinutes(-1) };
        var corrected = Checked with { ClientCheck = new() { Port = 81 } };
        var answers = new AnswerWatch(ExpectedAnswer.Of(ClusterView.Of(Picture(Checked, failed)), Of(corrected)), _ => false);
        var unchanged = ClusterView.Of(Picture(corrected, failed));

        Assert.False(answers.Look(unchanged, TimeSpan.Zero)?.IsLost);
        Assert.Empty(answers.Unproven);
        Assert.Null(answers.Look(unchanged, AnswerWatch.LongestRetry));
        Assert.Single(answers.Unproven);
    }

    [Fact]
    public void An_added_check_undoes_no_staged_rollout_while_the_earlier_test_passes()
    {
        var echo = Test(ClientTest.Echo, Answered);
        var failed = Test(ClientTest.Check, Failed) with { Worked = false };
        var altered = Checked with { Resources = [Vip with { PrefixLength = 25 }] };

        Assert.IsType<RolloutStep.Release>(After(Picture(Pinged, echo), altered, echo, failed));
        Assert.IsType<RolloutStep.RollBack>(After(Picture(Pinged, echo), altered, Arp, Test(ClientTest.Echo, Failed), failed));
    }

    [Fact]
    public void A_rollback_moves_the_group_back_and_leaves_no_pin_unless_it_is_pinned_or_only_cancelled()
    {
        var owners = PlacementReturn.OwnersIn(ClusterView.Of(Picture(Pinged)));
        var back = new PlacementReturn(owners, revision: 1);
        Assert.Equal("lb1", Assert.Single(back.Next(On("lb2"), TimeSpan.Zero)).Target);
        Assert.Empty(back.Next(On("lb2"), TimeSpan.Zero));
        Assert.Null(Assert.Single(back.Next(On("lb1", pin: "lb1"), TimeSpan.Zero)).Target);
        Assert.True(back.IsOver);
        Assert.Empty(new PlacementReturn(owners, revision: 2).Next(On("lb2"), TimeSpan.Zero));
        Assert.Empty(new PlacementReturn(owners, revision: 1).Next(On("lb2", pin: "lb2"), TimeSpan.Zero));
        Assert.Empty(new PlacementReturn(owners, revision: 1) { IsCancellation = true }.Next(On("lb2"), TimeSpan.Zero));

        ConditionReport mark = new() { Group = "vip", Name = ConditionReport.ServedKind, Kind = ConditionReport.ServedKind };
        var yielded = ClusterView.Of(On("lb2").Status.With("lb1", report => report with { Conditions = [mark] }));
        back = new PlacementReturn(owners, revision: 1);
        Assert.Equal([new(Guid.Empty, OperationKind.Cleanup, "vip", "lb1")], back.Next(yielded, TimeSpan.Zero));
        Assert.Empty(back.Next(yielded, TimeSpan.Zero));
        Assert.Equal(OperationKind.Move, Assert.Single(back.Next(On("lb2"), TimeSpan.Zero)).Verb);

        static ClusterView On(string node, string? pin = null) => ClusterView.Of(Pictures.Healthy(Of(Pinged), node).With(node, r => r with
        {
            Placement = [new() { Group = "vip", Target = node, PinnedTo = pin, Candidates = [new("lb1", "possible", 0, "lower-score")] }],
        }));
    }

    [Fact]
    public async Task A_target_stops_the_service_only_if_it_fails_where_the_owner_passes()
    {
        var target = Lvs.Nodes[1].Addresses[0].Address;
        Assert.Equal(ImpactEffect.Stop, await EffectAsync(Picture(Checked), at => at == target));
        Assert.Equal(ImpactEffect.Move, await EffectAsync(Picture(Checked), _ => true));
        Assert.Equal(ImpactEffect.Move,
            await EffectAsync(Picture(Checked with { Resources = Lvs.Groups[0].Resources }), at => at == target));

        static async Task<string> EffectAsync(ClusterStatus status, Func<string, bool> fails)
        {
            var nodes = new Nodes(command => new(Ok: true)
            {
                Draft = new(fails(command.Draft!.Servers![0].Server.Address) ? [new("", "", "timeout", default)] : [], Complete: true),
            });
            Outlook move = new([new(ImpactKind.Vip, Vip.Address, ImpactEffect.Move, "") { Group = "vip", From = "lb1", To = "lb2" }], []);
            return (await new TargetReview(nodes, ClusterView.Of(status)).CorrectAsync(move, default)).Impacts[0].Effect;
        }
    }

    [Fact]
    public async Task A_new_real_server_that_fails_the_self_test_is_harm_if_another_passes()
    {
        var service = Lvs.VirtualServices[0];
        var added = NewServer.Of(new(Lvs with { VirtualServices = [service with { RealServers = [service.RealServers[0]] }] }, Lvs));
        var name = IpvsCompiler.ServerName(service, service.RealServers[1]);
        var view = ClusterView.Of(Pictures.Healthy(Lvs, "lb1").With("lb1", r => r.Serving().Directing(service)));
        Assert.Equal([true], await HarmAsync(command => new(command.Target != name, Findings: ["said"])));
        Assert.Equal([false], await HarmAsync(_ => new(Ok: false, Findings: ["said"])));
        Assert.Empty(await HarmAsync(_ => new(Ok: false, "no ip_vs")));

        async Task<IEnumerable<bool>> HarmAsync(Func<AgentCommand, CommandResult> answer) =>
            (await new NewServerReview(new Nodes(answer), view).FailuresAsync(added, default)).Select(failure => failure.IsHarm);
    }

    private static ClusterTopology Of(Group group) => Lvs with { Groups = [group], VirtualServices = [] };

    private static VipObservation Test(ClientTest test, ObservationState state) =>
        new("vip", test, state) { Addresses = [Vip.Address], Worked = true, OnLink = true };

    private static ClusterStatus Picture(Group group, params VipObservation[] seen) =>
        Pictures.Healthy(Of(group), "lb1").With("lb1", r => r.Serving()).With("web1", r => r with { Observations = seen });

    /// <summary>Where the last stage stands after 40 s.</summary>
    private static RolloutStep After(ClusterStatus before, Group group, params VipObservation[] seen)
    {
        var rollout = new StagedPolicy(StagedBaseline.Of(before, before.Topology, Of(group), revision: 1));
        var status = Picture(group, seen);
        for (var at = Pictures.Now; ; at = at.AddSeconds(1))
        {
            var nodes = status.Nodes.Select(node => node with { ReportedAt = at, Report = node.Report! with { At = at } }).ToList();
            var step = rollout.Next(ClusterView.Of(status with { At = at, Nodes = nodes }), nodes.Select(n => n.Name).ToHashSet(), at);
            if (step is not RolloutStep.Watch || at >= Pictures.Now.AddSeconds(40))
                return step;
        }
    }

    private sealed class Nodes(Func<AgentCommand, CommandResult> answer) : INodeChannel
    {
        public bool Reaches(string node) => true;

        public Task<CommandResult?> AskAsync(string node, AgentCommand command, TimeSpan patience, CancellationToken cancellationToken) =>
            Task.FromResult<CommandResult?>(answer(command));
    }
}
