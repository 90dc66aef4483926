using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using static ClusterPortal.Server.Tests.Conditions.CheckedPair;

namespace ClusterPortal.Server.Tests.Conditions;

/// <summary>The status is from 2026-12-18.</summary>
public sealed class CertificateWarningTests
{
    private const string Url = "https://127.0.0.1/health";

    private static readonly VipObservation Check = new("vip", ClientTest.Check, ObservationState.Answered) { Addresses = [Vip] };

    [Theory]
    [InlineData(15, null)]
    [InlineData(13, "The certificate of lb2 expires on 2026-12-31.")]
    [InlineData(-1, "The certificate of lb2 has expired.")]
    public void The_certificate_of_a_standby_is_a_warning_from_two_weeks_before_its_end(int days, string? verdict)
    {
        var view = ClusterView.Of(Showing(Status(Checking(Url)), "lb2", days));

        Assert.Equal(verdict, view.Verdict.Grade == "good" ? null : Wording.Sentence(view.Verdict));
    }

    [Fact]
    public void The_problem_names_the_node_the_date_and_the_remedy_and_stays_one_problem_when_it_expires()
    {
        var ending = Assert.Single(ClusterView.Of(Showing(Status(Checking(Url)), "lb2", days: 1)).Problems);
        var expired = Assert.Single(ClusterView.Of(Showing(Status(Checking(Url)), "lb2", days: -1)).Problems);

        Assert.Equal("The certificate of lb2 expired on 2026-12-17, so clients may refuse it. The condition check of vip sees it.",
            expired.Message);
        Assert.Equal("Renew the certificate on lb2, and reload the service there.", expired.Remedy.Message);
        Assert.Equal((ProblemSeverity.Warning, ending.Key), (expired.Severity, expired.Key));
    }

    [Fact]
    public void Each_node_has_its_own_problem_and_a_shared_backend_has_one()
    {
        Assert.Equal(["lb1", "lb2"], Hosts(Showing(Showing(Status(Checking(Url)), "lb1", days: 3), "lb2", days: 3)));
        Assert.Equal(["198.51.100.1"], Hosts(Showing(Showing(Status(Checking("https://198.51.100.1")), "lb1", days: 3), "lb2", days: 3)));
    }

    [Fact]
    public void The_VIP_is_named_unless_a_host_shows_the_same_certificate()
    {
        var status = Status(Checking(Url))
            .With("web1", report => report with { Observations = [Check with { CertificateEnds = Pictures.Now.AddDays(3) }] });

        Assert.Equal([Vip], Hosts(status));
        Assert.StartsWith("Renew the certificate on lb1,", ClusterView.Of(status).Problems[0].Remedy.Message, StringComparison.Ordinal);
        Assert.Equal(["lb1"], Hosts(Showing(status, "lb1", days: 3)));
    }

    [Theory]
    [InlineData(15, 0)]
    [InlineData(13, 1)]
    public void A_real_server_has_the_same_two_weeks(int days, int problems)
    {
        var topology = Samples.Topology("c");
        var status = Pictures.Healthy(topology, "lb1").With("lb1", r => r.Serving().Directing(topology.VirtualServices[0]))
            .With("lb1", r => r with { Checks = [r.Checks[0] with { CertificateEnds = Pictures.Now.AddDays(days) }, r.Checks[1]] });

        Assert.Equal(problems, ClusterView.Of(status).Problems.Count(problem => problem.Key == "certificate-expired:192.0.2.21:80"));
    }

    [Theory]
    [InlineData(160, 159, false)]
    [InlineData(160, 33, false)]
    [InlineData(160, 31, true)]
    [InlineData(12, 4, false)]
    [InlineData(12, -1, true)]
    public void A_short_lived_certificate_warns_only_in_the_last_fifth_of_its_life(int lifeHours, int hoursLeft, bool warns)
    {
        var ends = Pictures.Now.AddHours(hoursLeft);
        var shown = Passing with { CertificateBegins = ends.AddHours(-lifeHours), CertificateEnds = ends };

        Assert.Equal(warns, Hosts(Status(Checking(Url)).With("lb1", report => report with { Conditions = [shown] })).Any());
    }

    private static ClusterStatus Showing(ClusterStatus status, string node, int days) =>
        status.With(node, report => report with { Conditions = [Passing with { CertificateEnds = Pictures.Now.AddDays(days) }] });

    private static IEnumerable<string> Hosts(ClusterStatus status) => ClusterView.Of(status).Problems.Select(one => one.Data["host"]);
}
