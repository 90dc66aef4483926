using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class MailPageTests : Circuit
{
    [Fact]
    public void An_admin_tests_and_saves_a_server_and_the_password_leaves_the_page()
    {
        var page = Render<MailPage>();
        Assert.Empty(page.FindAll("[aria-invalid], button:enabled"));
        Assert.Equal("Enter the host and the sender address first.", page.Find("#unsaved").TextContent);

        Fill(page);
        page.Find("[name=security]").Change("tls");
        page.Find("#test button").Click();
        page.Find("button.primary").Click();

        Assert.Equal(["test mail mail.example.net ops@example.net", "save mail mail.example.net:465 hunter2"], Portal.Calls);
        Assert.DoesNotContain("hunter2", page.Markup, StringComparison.Ordinal);
        Assert.Equal("Saved", page.Find("[name=password]").GetAttribute("placeholder"));
        page.Find("[name=host]").Input("other.example.net");
        Assert.Equal("Enter it again", page.Find("[name=password]").GetAttribute("placeholder"));
    }

    [Fact]
    public void A_refusal_stands_at_its_field_and_loses_nothing()
    {
        Portal.Refusal = new(Codes.Invalid, "", [new("/port", Codes.Invalid, "Enter a port.", "error")]);
        var page = Render<MailPage>();
        Fill(page);
        page.Find("button.primary").Click();

        Assert.Equal("port", Assert.Single(page.FindAll("[aria-invalid]")).GetAttribute("name"));
        Assert.Equal("hunter2", page.Find("[name=password]").GetAttribute("value"));
    }

    [Fact]
    public void Removing_asks_first()
    {
        Portal.Mail = Portal.Mail with { Host = "mail.example.net", Version = 3 };
        var page = Render<MailPage>();
        page.Find("#server button").Click();
        Assert.Empty(Portal.Calls);
        page.Find("dialog button.primary").Click();
        Assert.Equal(["remove mail 3"], Portal.Calls);
    }

    [Fact]
    public void A_server_from_the_settings_cannot_be_edited()
    {
        Portal.Mail = Portal.Mail with { Host = "mail.example.net", IsFromSettings = true };
        var page = Render<MailPage>();

        Assert.Contains("take precedence", page.Find(".notice").TextContent, StringComparison.Ordinal);
        Assert.True(page.Find("fieldset").HasAttribute("disabled"));
        Assert.Empty(page.FindAll("#server button"));
    }

    [Fact]
    public void Only_an_admin_of_all_clusters_gets_the_form_and_the_links()
    {
        Assert.Single(Render<AlertsPage>().FindAll("a[href=mail]"));
        Assert.Single(Render<Alerting>(p => p.Add(page => page.Cluster, "web-pair")).FindAll("a[href=mail]"));

        Portal.User = new("limited", Roles.Admin) { Clusters = ["web-pair"] };
        Assert.Empty(Render<AlertsPage>().FindAll("a[href=mail]"));
        Assert.Empty(Render<MailPage>().FindAll("input"));
    }

    private static void Fill(IRenderedComponent<MailPage> page)
    {
        page.Find("[name=host]").Input("mail.example.net");
        page.Find("[name=from]").Input("portal@example.net");
        page.Find("[name=user]").Input("portal");
        page.Find("[name=password]").Input("hunter2");
        page.Find("[name=to]").Input("ops@example.net");
    }
}
