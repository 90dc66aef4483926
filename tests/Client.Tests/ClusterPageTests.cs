using Bunit;
using ClusterPortal.Client.Components.Status;
using ClusterPortal.Client.Layout;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Model.Editing.Forms;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Tests;

/// <summary>The pages of a cluster act on what they show.</summary>
public sealed class ClusterPageTests : Circuit
{
    private const string Primary = "dialog button.primary";
    private const string SecondServer = "#servers tbody tr:nth-child(2)";

    private ClusterTopology Sent => CanonicalJson.Read(Portal.Calls[^1][Portal.Calls[^1].IndexOf('{', StringComparison.Ordinal)..]);

    [Theory]
    [InlineData(false, "Stop…", "stop")]
    [InlineData(true, "Start…", "start")]
    public void A_group_is_stopped_or_started_after_its_plan(bool disabled, string button, string verb)
    {
        Store(Samples.Topology() with { Groups = [Samples.Topology().Groups[0] with { Disabled = disabled }] });
        var page = Press(Visit("services"), "#groups", button);
        Assert.Equal(["plan web-pair"], Portal.Calls);
        Assert.StartsWith($"clusterportal {verb} lvs -c web-pair --reason=", page.Find(".cli pre").TextContent);
        page.Find(Primary).Click();
        Assert.StartsWith("save", Portal.Calls[^1]);
        Assert.Equal(!disabled, Sent.Groups[0].Disabled);
    }

    [Fact]
    public void An_edit_keeps_what_somebody_else_changed_while_its_form_was_open()
    {
        var page = Press(Visit("services/http"), SecondServer, "Edit…");
        Store(CanonicalJson.Read(TopologyPart.Server("http", "192.168.2.253:80").With(Samples.Topology(), "drain", true)!));
        page.Find("dialog [name=weight]").Change("7");
        page.Find(Primary).Click();
        Assert.StartsWith("apply", Portal.Calls[^1]);
        Assert.True(Sent.VirtualServices[0].RealServers[1] is { Address: "192.168.2.253", Weight: 7, Drain: true });
    }

    [Fact]
    public void A_removed_node_takes_its_preferences_and_its_fence_device_along()
    {
        FenceDevice own = new() { Name = "own", Agent = "fence_ipmilan", Nodes = ["lvs-master"] };
        Store(Samples.Topology() with { FenceDevices = [own, own with { Name = "shared", Nodes = ["lvs-master", "web1"] }] });
        Press(Visit("nodes"), "#nodes tbody tr:first-child", "Remove…").Find(Primary).Click();
        Assert.DoesNotContain("lvs-master", CanonicalJson.Write(Sent));
        Assert.Equal(["web1"], Assert.Single(Sent.FenceDevices).Nodes);
    }

    [Theory]
    [InlineData("Edit…")]
    [InlineData("Remove…")]
    public void A_part_that_is_gone_changes_nothing(string button)
    {
        var page = Visit("services/http");
        Store(Samples.Topology() with { VirtualServices = [] });
        Assert.NotEmpty(Press(page, SecondServer, button).FindAll("dialog [role=alert]"));
        Assert.Empty(Portal.Calls);
    }

    [Fact]
    public void An_operator_acts_in_place_and_sees_the_command()
    {
        Portal.User = new PortalUser("li", Roles.Operator);
        var page = Press(Visit("nodes"), "#nodes tbody tr:first-child", "Standby…");
        Assert.Equal("clusterportal standby lvs-master -c web-pair", page.Find(".cli pre").TextContent);
        var buttons = Visit("services/http").FindAll(SecondServer + " button:not(.more)");
        Assert.Equal(["Drain", "Take out of service…", "Check now"], buttons.Select(b => b.TextContent));
    }

    [Fact]
    public void Taking_a_node_out_of_service_shows_its_three_steps_and_the_command()
    {
        var page = Press(Visit("nodes"), "#nodes tbody tr:first-child", "Take out of service…");

        Assert.Equal(["Drain lvs-master as a real server of http", "Move its groups away: lvs", "Silence its alerts"],
            page.FindAll("dialog .steps strong").Select(step => step.TextContent));
        Assert.Equal("clusterportal out-of-service lvs-master -c web-pair", page.Find(".cli pre").TextContent);
    }

    [Fact]
    public void A_node_that_is_out_of_service_keeps_its_result_on_the_page_and_can_return()
    {
        var status = Samples.Healthy();
        var longAgo = Samples.Now.AddMinutes(-10);
        var left = status.Topology.Nodes[0] with { Standby = true, OutOfService = new() { Standby = true } };
        ClusterOperation operation = new()
        {
            Id = Guid.NewGuid(),
            Kind = OperationKind.OutOfService,
            Subject = left.Name,
            By = "li",
            StartedAt = longAgo,
            EndedAt = longAgo,
            State = OperationState.Done,
            Findings = ["lvs-master can be switched off."],
        };
        var topology = status.Topology with { Nodes = [left, .. status.Topology.Nodes.Skip(1)] };
        Portal.Status = status with { Topology = topology, Operations = [operation] };

        var page = Press(Visit("nodes"), "#nodes tbody tr:first-child", "Return to service…");

        Assert.Equal("lvs-master can be switched off.", page.Find(".operation .findings").TextContent);
        Assert.Equal("clusterportal in-service lvs-master -c web-pair", page.Find(".cli pre").TextContent);
    }

    [Fact]
    public void A_real_server_without_an_agent_is_taken_out_of_all_its_services_from_its_row()
    {
        var status = Samples.Healthy();
        var http = status.Topology.VirtualServices[0];
        Portal.Status = status with { Topology = status.Topology with { VirtualServices = [http, http with { Name = "api", Port = 81 }] } };

        var page = Press(Visit("services/http"), "#servers tbody tr:first-child", "Take out of service…");

        Assert.Equal("Drain 192.168.2.252 as a real server of http, api", Assert.Single(page.FindAll("dialog .steps strong")).TextContent);
        Assert.Equal("clusterportal out-of-service 192.168.2.252 -c web-pair", page.Find(".cli pre").TextContent);
    }

    [Fact]
    public void A_real_server_that_is_out_of_service_keeps_its_result_on_the_page_and_can_return()
    {
        var status = Samples.Healthy();
        var http = status.Topology.VirtualServices[0];
        http = http with { RealServers = [http.RealServers[0] with { Name = "app17", Drain = true }, .. http.RealServers.Skip(1)] };
        ClusterOperation operation = new()
        {
            Id = Guid.NewGuid(),
            Kind = OperationKind.OutOfService,
            Subject = "app17",
            By = "li",
            StartedAt = Samples.Now.AddMinutes(-10),
            EndedAt = Samples.Now.AddMinutes(-10),
            State = OperationState.Done,
            Findings = ["app17 can be switched off."],
        };
        Portal.Status = status with { Topology = status.Topology with { VirtualServices = [http] }, Operations = [operation] };

        var page = Press(Visit("services/http"), "#servers tbody tr:first-child", "Return to service…");

        Assert.Equal("Return to service…", page.Find("#servers tbody tr:first-child .actions > button").TextContent);
        Assert.Equal("app17 can be switched off.", page.Find(".operation .findings").TextContent);
        Assert.Contains("ends its drains in all services", page.Markup);
        Assert.Equal("clusterportal in-service app17 -c web-pair", page.Find(".cli pre").TextContent);
    }

    [Fact]
    public void A_node_whose_vote_is_needed_is_not_taken_out_of_service()
    {
        TopologyPlan plan = new([new("/target", OperationRequest.Obstructed, "Its vote is needed.", "warning")], []);
        Portal.ActionPlan = Task.FromResult(Answers.Ok(plan));

        var page = Press(Visit("nodes"), "#nodes tbody tr:first-child", "Take out of service…");

        Assert.True(page.Find(Primary).HasAttribute("disabled"));
        Assert.Contains("would not be safe to switch off", page.Find("dialog").TextContent);
    }

    [Fact]
    public void Undo_restores_the_declared_weight_of_a_drained_server()
    {
        var page = Press(Visit("services/http"), "#servers tbody tr:nth-child(3)", "Weight…");
        page.Find("dialog input").Input("5");
        page.Find(Primary).Click();
        Assert.Equal(5, Sent.VirtualServices[0].RealServers[2].Weight);
        Store(Sent);

        Press(page, "#servers .notice", "Undo").Find(Primary).Click();

        Assert.Equal(1, Sent.VirtualServices[0].RealServers[2].Weight);
    }

    [Theory]
    [InlineData(12, 1)]
    [InlineData(11, 0)]
    public void A_finished_action_leaves_the_page_with_the_next_revision(long revision, int shown)
    {
        ClusterOperation back = new() { Id = Guid.NewGuid(), Kind = "in-service", Subject = "web1", By = "li", StartedAt = Samples.Now };
        back = back with { EndedAt = Samples.Now, State = OperationState.Done, Revision = revision };
        Portal.Status = Portal.Status with { Operations = [back] };

        Assert.Equal(shown, Visit().FindAll(".operation").Count);
    }

    [Fact]
    public void The_menu_that_moves_VIPs_only_moves() =>
        Assert.Equal(["Move to lvs-backup…"], Visit().FindComponent<MoveMenu>().FindAll(".action-menu button").Select(b => b.TextContent));

    [Fact]
    public void A_rollback_names_the_parts_that_it_warns_of()
    {
        Portal.PlanToGive = new([new("/virtualServices/0/realServers/1", "check-fails", "It fails.", "warning")], []);

        var page = Press(Visit("revisions/12"), "header", "Undo this change…");

        Assert.Equal("virtual service http › real server 192.168.2.253", page.Find("dialog .problems b").TextContent);
    }

    [Fact]
    public void A_revision_that_was_rolled_back_is_marked()
    {
        var why = Sentence.Text($"revision {12L} rolled back: {Samples.Vip}");
        Portal.LaterRevisions.Add(new(13, Samples.Now, "portal", why, "c", 1));

        var marks = Visit("revisions").FindAll(".revision").Select(line => line.QuerySelector(".pill.warn")?.TextContent ?? "");

        Assert.Equal(["", "rolled back", ""], marks);
    }

    [Fact]
    public void The_reason_that_a_dialog_gives_is_read_in_the_readers_language()
    {
        var form = new VerbForm(new TextBook<Strings>(), PartVerb.Stop, TopologyPart.Group("lvs"));
        var why = new ChangeSession(Portal, "web-pair", form).Why;
        Use("zh-Hans");

        Assert.Equal("Stop lvs", why);
        Assert.Equal("停止 lvs", Phrasebook.Tell(why));
    }

    [Fact]
    public void The_demo_fails_a_check_with_the_command_of_the_README()
    {
        Portal.Status = Portal.Status with { Demonstration = true };

        var page = Press(Visit(), "header", "Fail the check of lvs-master…");
        Assert.Equal("./portal demo stop-web lvs-master", page.Find(".cli pre").TextContent);
        page.Find(Primary).Click();

        Assert.Equal(["demo stop-web web-pair lvs-master"], Portal.Calls);
    }

    [Fact]
    public void The_chart_marks_a_drain_and_each_failed_check_once()
    {
        (string, string)[] server = [("service", "http"), ("server", "192.168.2.250:80")];
        Portal.History.AddRange(
        [
            Samples.Event(1, "lvs-master", EventKind.CheckFailed, EventSeverity.Warning, server),
            Samples.Event(2, "lvs-backup", EventKind.CheckFailed, EventSeverity.Warning, server),
            Samples.Event(3, "", EventKind.OperatorAction, EventSeverity.Info, ("verb", "drain"), ("target", "http/192.168.2.250:80")),
            Samples.Event(4, "", EventKind.OperatorAction, EventSeverity.Info, ("verb", "drain"), ("target", "api/192.168.2.250:80")),
        ]);

        var marks = Visit("services/http").FindAll("[aria-labelledby=traffic] li").Select(mark => mark.TextContent).ToList();

        Assert.Single(marks, mark => mark.EndsWith("lvs-master failed its check", StringComparison.Ordinal));
        Assert.Single(marks, mark => mark.EndsWith("Drain of lvs-master began", StringComparison.Ordinal));
    }

    [Fact]
    public void A_change_that_was_rolled_back_stays_on_the_page()
    {
        var earlier = Samples.Now.AddMinutes(-5);
        ClusterOperation change = new() { Id = Guid.NewGuid(), Kind = OperationKind.Apply, Subject = "13", By = "li", StartedAt = earlier };
        Portal.Status = Portal.Status with { Operations = [change with { EndedAt = earlier, State = OperationState.RolledBack }] };

        Assert.Single(Visit().FindAll(".operation.warn"));
    }

    [Fact]
    public void A_weight_that_the_scheduler_ignores_gets_a_warning()
    {
        var page = Press(Visit("services/http"), SecondServer, "Weight…");

        page.Find("dialog input").Input("5");

        Assert.StartsWith("The scheduler lc treats all weights", page.Find("dialog .notice").TextContent);
    }

    [Fact]
    public void A_harmless_action_that_is_refused_says_so_in_a_dialog()
    {
        Portal.Refusal = new PortalError("forbidden", "");
        Assert.Contains("Your role", Press(Visit(), "[aria-labelledby=problems]", "Check now").Find("dialog [role=alert]").TextContent);
    }

    [Fact]
    public void A_node_that_was_lost_before_the_portal_started_can_be_confirmed_off()
    {
        var lost = Samples.FailedOver();
        Portal.Status = lost with { Nodes = [lost.Nodes[0] with { Report = null, ReportedAt = null }, .. lost.Nodes.Skip(1)] };
        var row = Visit("nodes").Find("#nodes tbody tr").TextContent;
        Assert.Contains("unresponsive", row);
        Assert.Contains("Confirm it is off", row);
    }

    [Theory]
    [InlineData("map")]
    [InlineData("groups")]
    [InlineData("nodes")]
    [InlineData("services/http")]
    public void A_viewer_has_only_buttons_that_choose_a_view(string section)
    {
        (Portal.User, Portal.Status) = (new PortalUser("li", Roles.Viewer), Samples.Healthy() with { Demonstration = true });
        Assert.Empty(Visit(section)
            .FindAll("button:not([aria-pressed], [popovertarget=problem-sheet], thead button), input[type=checkbox]"));
    }

    [Theory]
    [InlineData("connectivity")]
    [InlineData("drift")]
    public void Details_are_folded_unless_the_address_names_them(string section)
    {
        Assert.Empty(Visit("nodes").FindAll("details[open], details table"));
        Assert.Equal(section, Assert.Single(Visit(section).FindAll("details[open]")).Id);
    }

    [Fact]
    public void Without_reports_a_group_is_unknown_and_the_map_has_no_rates()
    {
        var page = Visit();
        Assert.Contains(" /s", page.Find(".path").TextContent);
        Clock.Advance(TimeSpan.FromSeconds(9));
        page.WaitForElement(".path .nodes .box.unknown");
        Assert.Empty(page.FindAll(".unheld"));
        Assert.DoesNotContain("Not running", Visit("groups").Find(".group:has(.pill.unknown)").TextContent);
        Assert.DoesNotContain(" /s", page.Find(".path").TextContent);
    }

    [Fact]
    public void A_real_server_shows_its_name()
    {
        Store(CanonicalJson.Read(TopologyPart.Server("http", "192.168.2.253:80").With(Samples.Topology(), "name", "blue")!));
        Assert.Equal("blue", Visit("services/http").Find(SecondServer + " th strong").TextContent);
    }

    [Theory]
    [InlineData(Roles.Operator, true, "")]
    [InlineData(Roles.Admin, true, "access audit")]
    [InlineData(Roles.Admin, false, "new access audit")]
    public void Only_pages_that_the_user_may_use_are_offered(string role, bool limited, string offered)
    {
        Portal.User = new PortalUser("li", role) { Clusters = limited ? ["web-pair"] : null };
        var links = Render<NavMenu>(p => p.Add(n => n.Place, Place.Of("")).Add(n => n.User, Portal.User)).FindAll("nav a");
        Assert.Equal(offered, string.Join(' ', links.Select(a => a.GetAttribute("href")).Intersect(["new", "access", "audit"])));
        Assert.Equal(limited, Render<Overview>().FindAll("a[href=new]").Count == 0);
    }

    private static IRenderedComponent<IComponent> Press(IRenderedComponent<IComponent> page, string where, string button)
    {
        page.FindAll(where + " button").Single(b => b.TextContent == button).Click();
        return page;
    }

    private void Store(ClusterTopology topology)
    {
        Portal.Status = Portal.Status with { Topology = topology };
        Portal.Document = new TopologyDocument(CanonicalJson.WriteIndented(topology), "\"12\"", 12);
    }
}
