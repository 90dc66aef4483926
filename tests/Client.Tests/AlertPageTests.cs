using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class AlertPageTests : Circuit
{
    private static readonly ClusterAlerts Troubled = new(
        [
            new("group-down", "vip", Samples.Now,
                new Dictionary<string, string> { ["reason"] = "group-down", ["subject"] = "vip", ["waiting"] = "quorum" }),
        ],
        [new(1, "https://chat.example.net/***", "failed", Samples.Now, "lb1 is dead", 6, "HTTP 200, code 310000")]);

    [Theory]
    [InlineData(false, "lb1", "No alert recipients")]
    [InlineData(true, "lb1", null)]
    [InlineData(true, null, "Alerts silenced")]
    public void Status_and_the_overview_say_when_no_alert_is_sent(bool hasRecipient, string? silenced, string? said)
    {
        Portal.Status = Portal.Status with
        {
            Topology = Portal.Status.Topology with { Alerts = new() { Mail = hasRecipient ? ["ops@example.net"] : [] } },
            Alerts = Troubled with { Silences = [new(silenced, Samples.Now.AddHours(1), "ada", "")] },
        };

        Assert.Equal(said, Render<Overview>().FindAll(".reach").SingleOrDefault()?.TextContent);
        Assert.Equal(said, Render<Map>(p => p.Add(s => s.Cluster, "web-pair")).FindAll(".reach").SingleOrDefault()?.TextContent);
    }

    [Fact]
    public void The_alerts_page_lists_open_alerts()
    {
        Portal.Status = Portal.Status with { Alerts = Troubled };

        Assert.Contains("The group vip is not running on any node (no quorum",
            Render<AlertsPage>().Find("ul[aria-label='Open alerts']").TextContent);
    }

    [Fact]
    public void The_settings_add_the_wait_for_a_kernel_without_the_VIP_filter()
    {
        Assert.DoesNotContain("4 s longer", Render<Settings>(p => p.Add(s => s.Cluster, "web-pair")).Markup, StringComparison.Ordinal);
        var nodes = Portal.Status.Nodes.Select(n => n with { Report = n.Report! with { Warnings = [NodeWarning.NoGate] } });
        Portal.Status = Portal.Status with { Nodes = [.. nodes] };
        Assert.Contains("4 s longer", Render<Settings>(p => p.Add(s => s.Cluster, "web-pair")).Markup, StringComparison.Ordinal);
    }

    [Fact]
    public void A_user_can_test_and_add_a_recipient_and_start_and_end_a_silence()
    {
        Portal.Status = Portal.Status with { Alerts = Troubled with { Silences = [new("lb1", Samples.Now, "ada", "new disk")] } };
        var page = Render<Alerting>(p => p.Add(s => s.Cluster, "web-pair"));
        void Press(string text) => page.FindAll("button").Single(button => button.TextContent == text).Click();

        page.Find("[name=recipient]").Input("ops@example.net");
        Press("Test without saving");
        Assert.Contains("failed: HTTP 404", page.Find("#recipients [role=status]").TextContent);
        Press("Add recipient");
        page.Find("[name=silence-reason]").Input("upgrade");
        Press("Silence alerts");
        Press("End silence");
        Assert.Equal(
            [
                "test web-pair ops@example.net", "add recipient web-pair ops@example.net", "silence web-pair  60 upgrade",
                "end silence web-pair lb1",
            ],
            Portal.Calls);
    }

    [Fact]
    public void A_user_can_see_why_a_delivery_failed_and_send_a_test()
    {
        var topology = Portal.Status.Topology with { Alerts = new() { Webhooks = ["https://chat.example.net/***"] } };
        Portal.Status = Portal.Status with { Alerts = Troubled, Topology = topology };
        var page = Render<Alerting>(p => p.Add(s => s.Cluster, "web-pair"));

        Assert.Contains("Attempt 6: HTTP 200, code 310000", page.Find("[aria-labelledby=deliveries] tbody").TextContent);
        page.Find("[aria-labelledby=deliveries] button").Click();
        Assert.Equal(["test alerts web-pair"], Portal.Calls);
    }
}
