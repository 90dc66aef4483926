using Bunit;
using ClusterPortal.Client.Components;
using ClusterPortal.Client.Components.Operations;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Tests.Editing;

/// <summary>A refusal goes when the rollout that caused it ends.</summary>
public sealed class PassingRefusalTests : DialogCircuit
{
    private const string Refusal = "Revision 12 is being rolled out.";

    public PassingRefusalTests()
    {
        Portal.Status = Portal.Status.RollingOut();
        Plan(Portal.PlanToGive with { Refusal = Refusal });
    }

    [Fact]
    public void A_form_is_planned_once_more_and_keeps_its_answers()
    {
        Edit(TopologyPart.Server("http", "192.168.2.252:80"));
        Answer("weight", "2");

        AssertClears(Page);

        Assert.Equal("2", Field("weight").GetAttribute("value"));
        Assert.Equal(["plan web-pair", "plan web-pair"], Portal.Calls);
    }

    [Fact]
    public async Task An_action_that_has_become_harmless_still_waits_for_its_click()
    {
        var page = Visit();
        var drain = new OperationRequest(OperationKind.Undrain, Service: "http", RealServer: "192.168.2.250:80");
        await page.InvokeAsync(() => page.FindComponent<ActionDialog>().Instance.AskAsync(drain));

        AssertClears(page);

        Assert.Empty(Portal.Calls);
    }

    [Fact]
    public void A_rollback_loses_the_refusal_of_its_plan_and_that_of_its_button()
    {
        var newest = new PrecedingChange(Samples.Now, "ada", Portal.Status.Cluster.Revision, null, null);
        Portal.MoreIncidents.Add(new(Samples.Now.AddSeconds(-5), new(OutageCause.Probe, "No answer.")) { Change = newest });
        var page = Visit("incidents");
        page.Find("#incidents tbody button").Click();
        Portal.Refusal = new(Codes.Conflict, Refusal);
        page.Find("dialog button.primary").Click();
        Assert.Equal(2, page.FindAll("dialog .notice.bad").Count);

        AssertClears(page);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public void A_draft_is_planned_again_unless_it_was_edited(bool isEdited, int plans)
    {
        var page = Render<TopologyPage>(p => p.Add(t => t.Cluster, "web-pair"));
        page.Type("name: web-pair");
        page.Find(".unsaved button.preview").Click();
        if (isEdited)
            page.Type("name: web-pair\ndescription: half");

        AssertClears(page);

        Assert.Equal(plans, Portal.Calls.Count);
    }

    private void Plan(TopologyPlan plan)
    {
        Portal.PlanToGive = plan;
        Portal.ActionPlan = Task.FromResult(Answers.Ok(plan));
    }

    private void AssertClears(IRenderedComponent<IComponent> page)
    {
        Clock.Advance(Pulse.Period);
        Assert.Contains(Refusal, page.Markup, StringComparison.Ordinal);
        Plan(Portal.PlanToGive with { Refusal = null });
        Portal.Push(Portal.Status with { Operations = [] });
        page.WaitForAssertion(() => Assert.Empty(page.FindComponent<ClusterFrame>().Instance.Page.Status!.Operations));
        Clock.Advance(Pulse.Period);
        page.WaitForAssertion(() => Assert.DoesNotContain(Refusal, page.Markup, StringComparison.Ordinal));
    }
}
