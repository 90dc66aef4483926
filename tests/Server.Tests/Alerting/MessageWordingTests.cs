using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Alerting;

public sealed class MessageWordingTests
{
    private static readonly ClusterStatus Healthy = Pictures.Healthy(Samples.Topology("web"), "lb1").With("lb1", r => r.Serving());

    private static readonly Notice Lost =
        new("1", Notice.Firing, ProblemCode.NodeLost, Notice.Warning, "lb1", "lb1 is lost.", Pictures.Now) { Link = "link" };

    [Fact]
    public void A_failover_is_in_the_subject_and_before_the_side_effects()
    {
        var move = Lost with { Summary = "Group vip moved.", To = "lb2", DowntimeMs = 2_100, DowntimeBound = DowntimeBounds.AtMost };
        List<Notice> notices = [Lost with { Cause = "A drill" }, Lost with { Summary = "web1 is down." }, move];

        var alert = new Alert("web", Pictures.Now, notices.ConvertAll(notice => notice.Headline())) { Notices = notices };

        Assert.StartsWith("[warning] lb1 is lost. Group vip moved. (", alert.Subject(), StringComparison.Ordinal);
        Assert.Matches("(?s)lb1 is lost.*Cause: A drill.*vip moved.*Downtime: at most 2.1 s.*Also:.*web1 is down", alert.Text());
    }

    [Fact]
    public void Causes_are_separate_sentences()
    {
        var dead = Healthy.With("lb1", r => r.Directing(Healthy.Topology.VirtualServices[0], "192.0.2.21:80", "192.0.2.22:80"));

        var outage = AlertConditions.Of(dead, Pictures.Now, 45).Single(alert => alert.Kind == ProblemCode.ServiceDead);

        Assert.Contains(". Real server 192.0.2.22:80", outage.Data["cause"], StringComparison.Ordinal);
    }

    [Fact]
    public void The_end_of_an_outage_has_the_downtime_of_its_own_incident()
    {
        var end = Lost with { Subject = "api", EndedAt = Pictures.Now.AddSeconds(30), DowntimeMs = 30_400 };
        var own = new Incident(Pictures.Now, new("", "")) { EndedAt = end.EndedAt, DowntimeMs = 33_100, Services = ["api"] };
        var longer = own with { DowntimeMs = 99_000 };

        var told = ProblemNotices.AsRecorded(end, [longer with { Services = ["http"] }, longer with { EndedAt = Pictures.Now }, own]);

        Assert.Equal(33_100, told.DowntimeMs);
    }

    [Fact]
    public void A_standby_is_named_as_one_and_never_speaks_for_the_active_director()
    {
        var rollout = new ClusterOperation
        {
            Id = Guid.Empty,
            Kind = OperationKind.Apply,
            Subject = "revision 11",
            By = "admin",
            StartedAt = Pictures.Now.AddSeconds(-5),
        };
        var notices = new EventNotices(new PlainWording(), ClusterView.Of(Healthy with { Operations = [rollout] }));

        Assert.Equal("lb2 (standby, trying revision 11)", Speaker([Low("lb2")], []));
        Assert.Equal("lb1", Speaker([Low("lb2"), Low("lb1")], []));
        Assert.Equal("lb1", Speaker([Low("lb1")], [Low("lb2")]));
        Assert.Empty(new EventNotices(new PlainWording(), ClusterView.Of(Healthy)).Of([Low("lb2")], []));

        string Speaker(ClusterEvent[] events, ClusterEvent[] earlier) => Assert.Single(notices.Of(events, earlier)).Summary.Split(':')[0];
    }

    private static ClusterEvent Low(string node) => new(1, "web", node, 1, Pictures.Now, EventKind.PoolLow, EventSeverity.Error,
        new Dictionary<string, string>(StringComparer.Ordinal) { ["service"] = "http" });
}
