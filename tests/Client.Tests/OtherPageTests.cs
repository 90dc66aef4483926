using Bunit;
using ClusterPortal.Client.Layout;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Client.Tests;

public sealed class OtherPageTests : Circuit
{
    [Fact]
    public void A_node_shows_its_own_view_first_and_whom_it_hears()
    {
        Portal.Status = Samples.Split();
        var page = Render<NodePage>(p => p.Add(n => n.Cluster, "web-pair").Add(n => n.Node, "web2"));
        page.FindAll("summary").Single(s => s.TextContent.StartsWith("Membership", StringComparison.Ordinal)).Click();
        var first = page.Find("details tbody tr");
        Assert.Contains("web2", first.QuerySelector("th.this")!.TextContent);
        Assert.Contains("WITHOUT: 1 of 4, 3 needed", first.TextContent);
        Assert.Equal(6, page.FindAll("td").Count(c => c.TextContent is "eth0" or "eth1"));
    }

    [Fact]
    public void Standby_states_what_leaves_and_asks_the_agent()
    {
        var page = Render<NodePage>(p => p.Add(n => n.Cluster, "web-pair").Add(n => n.Node, "lvs-master"));
        page.Find("header button[title*=' standby ']").Click();
        Assert.Contains("lvs-master gives up 192.168.2.254", page.Find("dialog").TextContent);
        page.Find("dialog button.primary").Click();
        Assert.Equal(["start standby web-pair lvs-master"], Portal.Calls);
    }

    [Fact]
    public void What_cannot_be_taken_back_wants_the_name_typed()
    {
        Portal.Status = Samples.FailedOver();
        var page = Render<NodePage>(p => p.Add(n => n.Cluster, "web-pair").Add(n => n.Node, "lvs-master"));
        page.FindAll("header button").Single(b => b.TextContent == "Confirm it is off…").Click();
        Assert.True(page.Find("dialog button.danger").HasAttribute("disabled"));
        page.Find("dialog input").Input("lvs-master");
        page.Find("dialog button.danger").Click();
        Assert.Equal(["start confirm-fenced web-pair lvs-master"], Portal.Calls);
    }

    [Fact]
    public void A_moment_of_the_past_is_marked_and_takes_no_commands()
    {
        Services.GetRequiredService<Microsoft.AspNetCore.Components.NavigationManager>().NavigateTo("/clusters/web-pair/nodes/lvs-master?at=2026-11-21T14:03:07Z");
        var page = Render<NodePage>(p => p.Add(n => n.Cluster, "web-pair").Add(n => n.Node, "lvs-master"));
        Assert.Contains("Snapshot of 2026-11-21 14:03:07 UTC", page.Find(".past").TextContent);
        Assert.Empty(page.FindAll("header button"));
        Assert.Contains("?at=", page.Find("a[data-step='1']").GetAttribute("href"));
    }

    [Theory]
    [InlineData("en", "its check fails", "connection refused")]
    [InlineData("zh-Hans", "检查未通过", "连接被拒绝")]
    public void A_service_says_why_a_server_is_out(string culture, string why, string detail)
    {
        Use(culture);
        var page = Render<ServicePage>(p => p.Add(s => s.Cluster, "web-pair").Add(s => s.Service, "http"));
        var row = page.FindAll("tbody tr").First(r => r.TextContent.Contains("192.168.2.253", StringComparison.Ordinal));
        Assert.Contains(why, row.TextContent);
        Assert.Contains(detail, row.TextContent);
    }

    [Fact]
    public void Old_counters_are_not_shown_as_if_they_were_new()
    {
        var page = Visit("services/http");
        Assert.Contains("1\u202f204", page.Markup);
        Clock.Advance(TimeSpan.FromSeconds(9));
        page.WaitForAssertion(() => Assert.DoesNotContain("1\u202f204", page.Markup));
        Assert.Contains("stale", page.Find("table").ClassName);
    }

    [Fact]
    public void Events_are_filtered_by_asking_the_portal()
    {
        var page = Render<Events>(p => p.Add(e => e.Cluster, "web-pair"));
        Assert.Equal(5, page.FindAll("tbody tr").Count);
        page.FindAll("button").Single(b => b.TextContent.StartsWith("errors only", StringComparison.Ordinal)).Click();
        Assert.Equal(EventSeverity.Error, Portal.Queries[^1].Severity);
        Assert.Single(page.FindAll("tbody tr"));
    }

    [Fact]
    public void A_paused_list_counts_what_comes()
    {
        var page = Render<Events>(p => p.Add(e => e.Cluster, "web-pair"));
        page.Find("section header.top button").Click();
        Portal.Push(Portal.Status with { Version = 9, RecentEvents = [Samples.Event(900, "web1", EventKind.QuorumLost, EventSeverity.Error), .. Samples.Events()] });
        page.WaitForAssertion(() => Assert.Contains("+1 event", page.Find("section header.top button").TextContent));
        Assert.DoesNotContain("Quorum lost", page.Markup);
        page.Find("section header.top button").Click();
        page.WaitForAssertion(() => Assert.Contains("Quorum lost", page.Find("tbody tr").TextContent));
    }

    [Fact]
    public void A_secret_is_shown_once_after_it_was_made()
    {
        var page = Render<Access>();
        Assert.DoesNotContain("cp_secret_once", page.Markup);
        page.FindAll("section")[2].QuerySelector("input")!.Input("ci");
        page.FindAll("section")[2].QuerySelector("button")!.Click();
        Assert.Contains("cp_secret_once", page.Markup);
        Assert.DoesNotContain("cp_secret_once", Render<Access>().Markup);
    }

    [Fact]
    public void Access_is_changed_as_it_was_read()
    {
        var page = Render<Access>();
        page.FindAll("button").Single(b => b.TextContent == "Edit li…").Click();
        page.Find("dialog select").Change(Roles.Operator);
        page.Find("dialog input[name=clusters]").Input("web");
        page.Find("dialog button.primary").Click();
        page.FindAll("section")[2].QuerySelector("td button")!.Click();
        Assert.Equal(["user li operator web \"b2\"", $"revoke {Guid.Empty} \"d4\""], Portal.Calls);
    }

    [Fact]
    public void A_new_password_leaves_the_role_alone()
    {
        var page = Render<Access>();
        page.FindAll("section")[1].QuerySelector("input")!.Input("ADA");
        Assert.True(page.FindAll("section")[1].QuerySelector("button")!.HasAttribute("disabled"));
        Assert.Contains("ada already exists", page.Markup);

        page.FindAll("button").Single(b => b.TextContent == "Edit ada…").Click();
        page.Find("dialog input[type=password]").Input("a long enough password");
        page.Find("dialog button.primary").Click();
        Assert.Equal(["user ada admin * \"a1\""], Portal.Calls);
    }

    [Fact]
    public void An_enrolment_token_comes_as_the_command_to_copy()
    {
        var page = Render<Access>();
        page.Find("button.primary").Click();
        Assert.Equal("echo enrol_secret_once | enrol", page.Find("pre").TextContent);
        Assert.Contains("the command only enrols", page.Markup);
        Assert.Contains("Other machines cannot reach the address", page.Markup);
        Portal.HasDownloads = true;
        page.Find("button.primary").Click();
        Assert.Contains("downloads the agent from this portal", page.Markup);
    }

    [Fact]
    public void Users_and_tokens_are_limited_to_the_clusters_that_are_typed()
    {
        var page = Render<Access>();
        Assert.Contains("in web-pair", page.FindAll("section")[2].TextContent);
        foreach (var section in (int[])[1, 2])
        {
            page.FindAll("section")[section].QuerySelector("input")!.Input("new");
            page.FindAll("section")[section].QuerySelector("input[name=clusters]")!.Input("web, db，mail");
            page.FindAll("section")[section].QuerySelector("button")!.Click();
        }

        Assert.Equal(["user new viewer web db mail ", "token new viewer web db mail 90"], Portal.Calls);
    }

    [Fact]
    public void The_next_user_does_not_inherit_a_role_without_its_clusters()
    {
        var page = Render<Access>();
        page.FindAll("section")[1].QuerySelector("select")!.Change(Roles.Admin);
        page.FindAll("section")[1].QuerySelector("input[name=clusters]")!.Input("web");
        foreach (var name in (string[])["first", "next"])
        {
            page.FindAll("section")[1].QuerySelector("input")!.Input(name);
            page.FindAll("section")[1].QuerySelector("button")!.Click();
        }

        Assert.Equal("user first admin web ", Portal.Calls[0]);
        Assert.StartsWith("user next viewer", Portal.Calls[1], StringComparison.Ordinal);
    }

    [Fact]
    public void An_admin_of_some_clusters_enrols_nodes_but_manages_no_access()
    {
        Portal.User = new PortalUser("li", Roles.Admin) { Clusters = ["web-pair"] };
        var buttons = Render<Access>().FindAll("button");
        Assert.Equal(["Create a command", "Revoke the command"], buttons.Select(button => button.TextContent));
        buttons[1].Click();
        Assert.Equal([$"revoke enrolment {Guid.Empty}"], Portal.Calls);
    }

    [Fact]
    public void A_viewer_sees_no_people()
    {
        Portal.User = new PortalUser("li", Roles.Viewer);
        var page = Render<Access>();
        Assert.Contains("Only administrators", page.Markup);
        Assert.DoesNotContain("Delete ada", page.Markup);
    }

    [Fact]
    public void Nodes_without_an_agent_get_their_command()
    {
        Portal.Status = Samples.Healthy() with { Nodes = [.. Samples.Healthy().Nodes.Select(n => n with { Enrolled = n.Name != "web1" })] };
        var page = Render<Map>(p => p.Add(m => m.Cluster, "web-pair"));
        page.FindAll("button").Single(b => b.TextContent.Trim() == "Create the command").Click();
        Assert.Equal(["agent web-pair on 1 machines 60"], Portal.Calls);
        Assert.Contains("echo enrol_secret_once", page.Find("pre").TextContent);
    }

    [Fact]
    public void A_node_is_added_by_name_and_address()
    {
        var page = Visit("nodes");
        page.FindAll("button").Single(b => b.TextContent.Trim() == "Add a node…").Click();
        var fields = page.FindAll("dialog input");
        fields[0].Input("web3");
        page.FindAll("dialog input")[1].Input("192.168.2.249");
        page.Find("dialog button.primary").Click();
        page.Find("dialog button.primary").Click();
        var saved = Portal.Calls[^1];
        Assert.StartsWith("apply web-pair \"12\" Add node web3", saved, StringComparison.Ordinal);
        var node = CanonicalJson.Read(saved[saved.IndexOf('{', StringComparison.Ordinal)..]).Nodes[^1];
        Assert.Equal(("web3", new NodeAddress("eth0", "192.168.2.249")), (node.Name, Assert.Single(node.Addresses)));
    }

    [Fact]
    public void The_audit_is_a_table_that_can_be_searched()
    {
        var page = Render<Audit>();
        Assert.Contains("changes the topology", page.Find("tbody").TextContent);
        page.Find("input[type=search]").Input("nobody");
        Assert.Contains("No entry matches", page.Markup);
    }

    [Fact]
    public void The_revisions_lead_to_each_document() =>
        Assert.Contains("clusters/web-pair/revisions/12", Visit("revisions").Find(".revisions a").GetAttribute("href"));

    [Theory]
    [InlineData("en", "culture/zh-Hans?returnTo=%2Fclusters%2Fweb-pair%2Fmap")]
    [InlineData("zh-Hans", "culture/en?returnTo=%2Fclusters%2Fweb-pair%2Fmap")]
    public void The_navigation_offers_the_other_language_and_returns(string culture, string link)
    {
        Use(culture);
        var menu = Render<NavMenu>(p => p.Add(n => n.Place, Place.Of("clusters/web-pair/map")).Add(n => n.Clusters, ["web-pair"]).Add(n => n.User, Portal.User));
        Assert.Contains(link, menu.FindAll("#account a").Select(a => a.GetAttribute("href")));
        Assert.Equal("clusters/web-pair/map", menu.Find("[aria-current=page]").GetAttribute("href"));
        Assert.Equal("account/sign-out", menu.Find("form").GetAttribute("action"));
        Assert.NotEmpty(menu.FindAll("form input[type=hidden]"));
    }

    [Fact]
    public void A_tab_marks_its_menu_entry_and_leads_to_its_neighbours_at_the_same_moment()
    {
        var place = Place.Of("clusters/web-pair/revisions/3?at=2026-11-21T14:03:48Z");
        var menu = Render<NavMenu>(p => p.Add(n => n.Place, place).Add(n => n.User, Portal.User).Add(n => n.AlertCount, 2));
        var tabs = Render<PageTabs>(p => p.Add(t => t.Place, place)).FindAll("a[href*='?at=']");

        Assert.Equal("Clusters, Alerts2, Status, Services, Nodes, History, What if, Configuration, Administration, Manual, REST API",
            string.Join(", ", menu.FindAll("nav a.entry").Select(a => a.TextContent)));
        Assert.Equal("Configuration", menu.Find("[aria-current]").TextContent);
        Assert.Equal("Topology Settings Alerting Revisions", string.Join(' ', tabs.Select(a => a.TextContent)));
    }

    [Fact]
    public void Every_letter_of_the_keyboard_leads_to_one_page()
    {
        var menu = Render<NavMenu>(p => p.Add(n => n.Place, Place.Of("clusters/web-pair/map")).Add(n => n.User, Portal.User));
        var letters = menu.FindAll("[data-key]").Select(a => a.GetAttribute("data-key")).ToList();
        Assert.Equal(19, letters.Count);
        Assert.Equal(letters.Count, letters.Distinct().Count());
    }

    [Fact]
    public void A_sign_in_link_passes_its_target_page_on()
    {
        Services.GetRequiredService<Microsoft.AspNetCore.Components.NavigationManager>()
            .NavigateTo("/sign-in?once=abc&returnTo=/clusters/web-pair");
        Assert.Equal("/clusters/web-pair", Render<SignIn>().Find("form[action='account/once'] [name=returnTo]").GetAttribute("value"));
    }

    [Theory]
    [InlineData("once=abc", "account/once", "once")]
    [InlineData("error=wrong", "account/sign-in", "password")]
    public void The_sign_in_page_posts_to_the_account(string query, string action, string field)
    {
        var navigation = Services.GetService<Microsoft.AspNetCore.Components.NavigationManager>()!;
        navigation.NavigateTo("/sign-in?" + query);
        var page = Render<SignIn>();
        Assert.Equal(action, page.Find("form").GetAttribute("action"));
        Assert.NotNull(page.Find($"input[name={field}]"));
        Assert.NotNull(page.Find("input[name=__RequestVerificationToken]"));
        Assert.Equal(query.StartsWith("error", StringComparison.Ordinal), page.FindAll("[role=alert]").Count == 1);
    }
}
