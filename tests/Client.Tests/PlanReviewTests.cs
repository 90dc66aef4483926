using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Tests;

/// <summary>Every way to change a cluster shows the portal's plan, and none stops service without the user's consent.</summary>
public sealed class PlanReviewTests : Circuit
{
    private const string Stopped = "192.168.2.254 stops.";
    private const string Primary = "dialog button.primary";

    private static readonly TopologyPlan Stopping = new(
        [new("/a", "old", "An old warning.", "warning") { Standing = true }, new("/b", "new", "A new warning.", "warning")],
        [new("/groups/lvs", "removed", "{}", null)])
    {
        Impacts = [new(ImpactKind.Vip, Samples.Vip, ImpactEffect.Stop, Stopped)],
    };

    [Fact]
    public void An_edit_shows_impacts_refusal_and_new_warnings_and_each_plan_needs_its_own_consent()
    {
        Portal.PlanToGive = Stopping with { Refusal = "The voters have just changed." };
        var page = Render<TopologyPage>(p => p.Add(t => t.Cluster, "web-pair"));
        page.Type("""{ "name": "web-pair" }""");
        page.Find(".unsaved button.preview").Click();
        page.Find(".reason input").Input("tidy up");
        Assert.Contains("The voters have just changed.", page.Find(".refusal").TextContent, StringComparison.Ordinal);
        Assert.Contains("An old warning.", page.Find("details.standing").TextContent, StringComparison.Ordinal);
        Assert.Contains("A new warning.", page.Find(".impacts ul.problems").TextContent, StringComparison.Ordinal);
        page.Find(".consent input").Change(value: true);
        page.Find(".unsaved button.preview").Click();
        Accept(page, ".actions.end button.primary");
        Assert.StartsWith("apply", Portal.Calls[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "stage rollback web-pair 11 \"12\" bad weights")]
    [InlineData(true, "rollback web-pair 11 \"12\" bad weights")]
    public void A_rollback_shows_its_plan_and_is_staged_unless_the_user_says_otherwise(bool atOnce, string call)
    {
        Portal.PlanToGive = Stopping;
        var page = Render<RevisionPage>(p => p.Add(r => r.Cluster, "web-pair").Add(r => r.Number, 11));
        page.Find("header button").Click();
        page.Find(".reason input").Input("bad weights");
        if (atOnce)
            page.Find(".at-once input").Change(value: true);
        Accept(page, Primary);
        Assert.Equal([call], Portal.Calls);
    }

    [Fact]
    public void A_plan_that_has_become_worse_is_shown_and_asked_for_again()
    {
        Portal.PlanToGive = Stopping with { Impacts = [], Consent = TopologyPlan.NoImpact };
        var page = Render<RevisionPage>(p => p.Add(r => r.Cluster, "web-pair").Add(r => r.Number, 11));
        page.Find("header button").Click();
        (Portal.PlanToGive, Portal.Needs) = (Stopping with { Consent = "stop" }, "stop");

        page.Find(Primary).Click();
        Assert.Empty(Portal.Calls);
        Accept(page, Primary);
        Assert.StartsWith("stage rollback", Assert.Single(Portal.Calls), StringComparison.Ordinal);
    }

    [Fact]
    public void The_cancellation_of_a_rollout_shows_its_plan()
    {
        (Portal.ActionPlan, Portal.Needs) = (Task.FromResult(Answers.Ok(Stopping with { Consent = "stop" })), "stop");
        var host = Render<RevisionPage>(p => p.Add(r => r.Cluster, "web-pair").Add(r => r.Number, 11));
        ClusterOperation rollout =
            new() { Id = Guid.NewGuid(), Kind = OperationKind.Apply, Subject = "revision 13", By = "ada", StartedAt = default };
        var button = Render<Components.Operations.CancelButton>(p => p.Add(b => b.Operation, rollout).Add(b => b.Page, host.Instance));

        button.Find("button").Click();
        Assert.Empty(Portal.Calls);
        Accept(button, Primary);
        Assert.Equal([$"cancel web-pair {rollout.Id}"], Portal.Calls);
    }

    [Fact]
    public void A_plan_that_only_may_interrupt_service_needs_consent_too()
    {
        Portal.PlanToGive = Stopping with { Impacts = [], Caveats = ["A condition has not run yet."] };
        var page = Render<RevisionPage>(p => p.Add(r => r.Cluster, "web-pair").Add(r => r.Number, 11));
        page.Find("header button").Click();
        Assert.Contains("may interrupt service:", page.Find(".impacts").TextContent, StringComparison.Ordinal);
        Assert.Contains("A condition has not run yet.", page.Find(".impacts").TextContent, StringComparison.Ordinal);
        Assert.True(page.Find(Primary).HasAttribute("disabled"));
        page.Find(".consent input").Change(value: true);
        Assert.False(page.Find(Primary).HasAttribute("disabled"));
    }

    [Fact]
    public void An_action_that_looks_harmless_asks_if_the_plan_says_that_it_stops_service()
    {
        var page = Standby("lvs-backup");
        Assert.Equal(["start standby web-pair lvs-backup"], Portal.Calls);
        Portal.ActionPlan = Task.FromResult(Answers.Ok(Stopping));
        PressStandby(page);
        Assert.Single(Portal.Calls);
        Accept(page, Primary);
        Assert.Equal(2, Portal.Calls.Count);
    }

    [Fact]
    public void An_action_waits_for_its_plan_but_is_not_prevented_by_a_plan_that_fails()
    {
        var plan = new TaskCompletionSource<Answer<TopologyPlan>>();
        Portal.ActionPlan = plan.Task;
        var page = Standby("lvs-master");
        Assert.True(page.Find(Primary).HasAttribute("disabled"));
        plan.SetResult(new(null, new(Codes.DatabaseAway, "")));
        page.WaitForAssertion(() => Assert.False(page.Find(Primary).HasAttribute("disabled")));
        Assert.NotEmpty(page.FindAll("dialog [role=alert]"));
    }

    [Fact]
    public void Weight_zero_for_the_last_server_needs_consent()
    {
        Portal.PlanToGive = Stopping;
        var page = Render<ServicePage>(p => p.Add(s => s.Cluster, "web-pair").Add(s => s.Service, "http"));
        page.FindAll("button").First(b => b.TextContent == "Weight…").Click();
        page.Find("dialog input[type=number]").Input("0");
        page.Find(Primary).Click();
        Assert.Equal(["plan web-pair"], Portal.Calls);
        Accept(page, Primary);
        Assert.StartsWith("save", Portal.Calls[^1], StringComparison.Ordinal);
    }

    private static void Accept<T>(IRenderedComponent<T> page, string button)
        where T : IComponent
    {
        Assert.Contains(Stopped, page.Find(".impacts.bad").TextContent, StringComparison.Ordinal);
        Assert.True(page.Find(button).HasAttribute("disabled"));
        page.Find(".consent input").Change(value: true);
        Assert.False(page.Find(button).HasAttribute("disabled"));
        page.Find(button).Click();
    }

    private static void PressStandby(IRenderedComponent<NodePage> page) =>
        page.FindAll("header button").First(button => button.TextContent.Trim().StartsWith("Standby", StringComparison.Ordinal)).Click();

    private IRenderedComponent<NodePage> Standby(string node)
    {
        var page = Render<NodePage>(p => p.Add(n => n.Cluster, "web-pair").Add(n => n.Node, node));
        PressStandby(page);
        return page;
    }
}
