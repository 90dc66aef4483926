using ClusterPortal.Server.Tests.Availability;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>When a fault is sent, and what shares its message.</summary>
public sealed class OneMessageTests
{
    private static readonly ClusterStatus Healthy = PlayedCluster.Served;

    [Theory]
    [InlineData(0, 15)]
    [InlineData(7, 8)]
    [InlineData(3_600, 5)]
    public void An_outage_counts_from_the_first_miss_of_its_test(int missedSecondsAgo, int sentAfter)
    {
        var failure = new VipObservation("vip", ClientTest.Neighbour, ObservationState.Failed)
        {
            Addresses = ["192.0.2.100"],
            Worked = true,
            Since = Pictures.Now.AddSeconds(-missedSecondsAgo),
        };
        var status = Healthy.With("lb2", report => report with { Observations = [failure] });

        var (second, batch) = Assert.Single(FirstSent(_ => status));
        Assert.Equal((sentAfter, ProblemCode.NotServed), (second, batch.Alerts[0].Kind));
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public void The_same_fault_of_two_hosts_is_one_message(bool isSame, int alerts)
    {
        var one = Healthy.With("lb2", report => report with { Preflight = [new(PreflightCheck.Ports, "bad", "taken")] });
        var check = isSame ? PreflightCheck.Ports : PreflightCheck.Time;
        var both = one.With("lb1", report => report with { Preflight = [new(check, "bad", "taken")] });

        Assert.Equal(alerts, Assert.Single(FirstSent(second => second < 2 ? one : both)).Batch.Alerts.Count);
    }

    [Fact]
    public void A_path_that_is_down_and_the_test_that_fails_over_it_are_one_message()
    {
        var answer = Healthy.Nodes.Single(node => node.Name == "lb2").Report!.Observations!;
        var mute = Healthy.With("web1", report => report with { Observations = answer }).With("lb2", report => report with
        {
            Peers = [new() { Node = "lb1", Up = true, Paths = [new() { Path = "lan", State = PathState.Down }] }],
        });
        var failing = mute.With("lb2", report => report with { Observations = [answer[0] with { State = ObservationState.Failed }] });

        var batch = Assert.Single(FirstSent(second => second < 2 ? mute : failing)).Batch;
        Assert.Equal([ProblemCode.PathDown, ProblemCode.PartlyServed], batch.Alerts.Select(alert => alert.Kind));
    }

    [Fact]
    public void A_move_waits_for_the_message_about_a_member_that_has_just_ceased_to_report()
    {
        var away = Healthy.WithNode("lb2", node => node with { Connected = false, ReportedAt = Pictures.Now.AddMinutes(-1) });
        var timers = new AlertTimers(silenceSeconds: 45, holdSeconds: 15);

        var holds = Enumerable.Range(0, 30).Select(_ => timers.Look(away, Pictures.Now).Count == 0 && timers.HoldsEvents).ToList();
        Assert.Equal(Enumerable.Range(0, 30).Select(second => second < 15), holds);
    }

    private static List<(int Second, AlertBatch Batch)> FirstSent(Func<int, ClusterStatus> at)
    {
        var timers = new AlertTimers(silenceSeconds: 45, holdSeconds: 15);
        return Enumerable.Range(0, 60)
            .Select(second => AlertBatch.Of(timers.Look(at(second), Pictures.Now), []).Select(batch => (second, batch)).ToList())
            .First(sent => sent.Count > 0);
    }
}
