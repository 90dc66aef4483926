using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>A recipient that the portal's alerts do not reach is a problem of the cluster.</summary>
public sealed class UndeliveredTests
{
    private static readonly AlertDelivery Refused =
        new(1, "https://chat.example/***", AlertDelivery.Failed, Pictures.Now, "", 6, "HTTP 404");
    private static readonly AlertDelivery Arrived = Refused with { State = AlertDelivery.Delivered, Attempts = 1, Error = null };

    [Fact]
    public void It_lasts_until_a_message_arrives_or_the_recipient_is_removed()
    {
        var untried = Arrived with { State = AlertDelivery.Pending, Attempts = 0 };

        Assert.Equal("Degraded. Alerts do not reach https://chat.example/***.", ProblemText.Verdict(View(webhooks: 1, untried, Refused)));
        Assert.Single(View(webhooks: 1, untried with { Attempts = 1, Error = "HTTP 404" }, Refused).Problems);
        Assert.Empty(View(webhooks: 1, Arrived, Refused).Problems);
        Assert.Empty(View(webhooks: 0, Refused).Problems);
    }

    [Fact]
    public void Another_webhook_of_the_same_host_does_not_hide_it() =>
        Assert.Equal("Alerts do not reach https://chat.example/***: HTTP 404", Assert.Single(View(2, Arrived, Refused).Problems).Message);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(4, 1)]
    public void One_failed_attempt_is_no_problem(int attempts, int problems) =>
        Assert.Equal(problems, View(webhooks: 1, Refused with { State = AlertDelivery.Pending, Attempts = attempts }).Problems.Count);

    private static ClusterView View(int webhooks, params AlertDelivery[] newestFirst)
    {
        var status = Availability.PlayedCluster.Served;
        var alerts = new Shared.Topology.Alerts { Webhooks = [.. Enumerable.Range(0, webhooks).Select(n => $"https://chat.example/{n}")] };
        var unreached = UnreachedRecipients.Of(status.Topology with { Alerts = alerts }, new([], newestFirst));
        return ClusterView.Of(status with { Upkeep = [.. unreached] });
    }
}
