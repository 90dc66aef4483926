using System.Globalization;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Alerting;

public sealed class DeadServiceAlertTests
{
    private static readonly ClusterTopology Web = Samples.Topology("web");
    private static readonly string[] Both = ["192.0.2.21:80", "192.0.2.22:80"];

    [Theory]
    [InlineData(CheckState.Up)]
    [InlineData(CheckState.Unknown)]
    public void A_table_that_lags_behind_the_checks_is_not_blamed_on_a_drain(CheckState state)
    {
        var status = On("lb1", Both).With("lb1", r => r with { Checks = [r.Checks[0] with { State = state }, r.Checks[1]] });

        var alert = AlertConditions.Of(status, Pictures.Now, 45).Single(one => one.Kind == ProblemCode.ServiceDead);

        Assert.StartsWith("Wait for lb1", alert.Data["remedy"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("lb1", 5, 0)]
    [InlineData("lb1", 9, 0)]
    [InlineData("lb1", 30, 30)] // it worked on the new owner
    [InlineData("lb2", 9, 9)] // it recovered without a move
    public void A_move_inside_an_outage_neither_delays_nor_redates_its_alert(string nextOwner, int deadAgain, int began)
    {
        var timers = new AlertTimers(silenceSeconds: 45, holdSeconds: 15);
        var sent =
            from second in Enumerable.Range(0, 60)
            let status = At(second) with { At = Pictures.Now.AddSeconds(second) }
            from change in timers.Look(status, Pictures.Now)
            where change.Alert.Kind == ProblemCode.ServiceDead
            select (second, DateTimeOffset.Parse(change.Alert.Data["since"], CultureInfo.InvariantCulture));

        Assert.Equal((began + 15, Pictures.Now.AddSeconds(began)), sent.First());

        ClusterStatus At(int second) => On(second < 5 ? "lb2" : nextOwner, second < 5 || second >= deadAgain ? Both : []);
    }

    private static ClusterStatus On(string owner, string[] down) =>
        Pictures.Healthy(Web, owner).With(owner, report => report.Serving().Directing(Web.VirtualServices[0], down));
}
