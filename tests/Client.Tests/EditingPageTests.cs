using Bunit;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Client.Tests;

public sealed class EditingPageTests : Circuit
{
    private const string Other = "{ \"name\": \"web-pair\", \"description\": \"mine\" }";

    private IRenderedComponent<TopologyPage> Page() => Render<TopologyPage>(p => p.Add(t => t.Cluster, "web-pair"));

    /// <summary>Types a document and asks for its plan.</summary>
    private IRenderedComponent<TopologyPage> Planned(string text)
    {
        var page = Page();
        page.Type(text);
        page.Find(".unsaved button.preview").Click();
        return page;
    }

    [Fact]
    public void A_plan_is_shown_and_applied_with_a_reason()
    {
        var page = Planned(Other);
        Assert.Contains("node", page.Find("th[title='/nodes/web1/priority']").TextContent);
        page.Find(".reason input").Input("more for web1");
        page.Find(".actions.end button.primary").Click();
        Assert.Equal(["plan web-pair", $"apply web-pair \"12\" more for web1 {YamlDocument.Read(Other).Json}"], Portal.Calls);
        Assert.Contains("Revision 13 is being rolled out", page.Markup);
        Assert.Empty(page.FindAll(".unsaved"));

        Portal.Push(Portal.Status! with { Version = 9, Operations = [Portal.LastApply! with { State = OperationState.Done }] });
        page.WaitForAssertion(() => Assert.Contains("Revision 13 has been rolled out", page.Markup));
        Assert.DoesNotContain("is being rolled out", page.Markup);
    }

    [Fact]
    public void No_reason_has_to_be_typed()
    {
        var apply = Planned(Other).Find(".actions.end button.primary");
        Assert.False(apply.HasAttribute("disabled"));
        apply.Click();
        Assert.StartsWith("apply web-pair \"12\" Edit the topology {", Portal.Calls[^1]);
    }

    [Fact]
    public void A_broken_rule_is_shown_with_its_place_and_cannot_be_applied()
    {
        Portal.PlanToGive = new TopologyPlan([new("/nodes/0/name", "duplicate-name", "Two nodes are named web1.")], []);
        var page = Planned(Other);
        Assert.Matches("^node .+ › name$", page.Find("li b[title='/nodes/0/name']").TextContent);
        Assert.Empty(page.FindAll(".actions.end button.primary"));
    }

    [Fact]
    public void A_text_changed_after_its_plan_must_be_planned_again()
    {
        var page = Planned(Other);
        page.Find(".reason input").Input("why");
        page.Type("name: web-pair");
        Assert.True(page.Find(".actions.end button.primary").HasAttribute("disabled"));
    }

    [Fact]
    public void An_apply_that_comes_too_late_shows_both_changes_and_merges_them()
    {
        var start = Samples.Topology();
        var page = Planned(CanonicalJson.WriteIndented(start with { Description = "mine" }));
        page.Find(".reason input").Input("why");
        Portal.Refusal = new PortalError("precondition-failed", "");
        Portal.Document = new TopologyDocument(CanonicalJson.WriteIndented(start with { Safety = Safety.Fast }), "\"13\"", 13);
        Portal.LaterRevisions.Add(new(13, Samples.Now, "bob", "faster", new string('c', 64), 1));
        page.Find(".actions.end button.primary").Click();
        var conflict = page.Find(".conflict");
        Assert.Matches("(?s)Revision 13 by bob.*faster", conflict.TextContent);
        Assert.Contains("Revision 13 was saved while you were editing", conflict.TextContent);
        Assert.Equal(["/safety", "/description"], page.FindAll(".conflict th[title]").Select(c => c.GetAttribute("title")));
        Portal.Refusal = null;
        page.Find(".conflict button.primary").Click();
        var merged = CanonicalJson.Read(Yaml.ToJson(page.Editor().Draft.Yaml.Text));
        Assert.Equal(("mine", Safety.Fast), (merged.Description, merged.Safety));
        Assert.Empty(page.FindAll(".conflict"));
    }

    [Fact]
    public void A_syntax_error_is_shown_at_its_line_and_cannot_be_planned()
    {
        var page = Planned("name: web-pair");
        page.Type("name: web-pair\nnodes:\n  - name: a\n   priority: 1\n");
        Assert.Equal("Line 4", page.Find(".yaml ~ .problems .pill").TextContent);
        Assert.True(page.Find(".unsaved button.preview").HasAttribute("disabled"));
    }

    [Fact]
    public void A_viewer_reads_only()
    {
        Portal.User = new PortalUser("li", Roles.Viewer);
        var page = Page();
        Assert.True(page.Editor().ReadOnly);
        page.Type("name: other");
        Assert.Empty(page.FindAll(".unsaved"));
    }

    [Fact]
    public void A_rollback_asks_with_the_changes_and_goes_to_what_it_made()
    {
        var page = Render<RevisionPage>(p => p.Add(r => r.Cluster, "web-pair").Add(r => r.Number, 11));
        page.Find("header button").Click();
        Assert.Contains("new revision after 12", page.FindAll("dialog")[^1].TextContent);
        page.Find("dialog button.primary").Click();
        Assert.Equal(["stage rollback web-pair 11 \"12\" "], Portal.Calls);
        Assert.EndsWith("/clusters/web-pair/revisions/13", Services.GetRequiredService<NavigationManager>().Uri);
    }

    [Fact]
    public void The_page_of_a_change_undoes_it()
    {
        var page = Render<RevisionPage>(p => p.Add(r => r.Cluster, "web-pair").Add(r => r.Number, 12));
        page.FindAll("header button").Single(button => button.TextContent == "Undo this change…").Click();
        page.Find("dialog button.primary").Click();
        Assert.Equal(["stage rollback web-pair 11 \"12\" "], Portal.Calls);
    }

    [Fact]
    public void The_import_accounts_for_every_line_and_goes_to_the_new_cluster()
    {
        Portal.Report = ImportSamples.Report();
        var page = Render<Import>();
        Assert.True(page.Find(".fields button").HasAttribute("disabled"));
        page.FindComponent<Microsoft.AspNetCore.Components.Forms.InputFile>().UploadFiles(InputFileContent.CreateFromText("keepalive 2", "ha.cf"));
        page.Find("input[maxlength='63']").Input("lvs");
        page.Find(".fields button").Click();
        Assert.Equal(5, page.FindAll("table tbody tr th.nowrap").Count);
        page.FindAll("button[aria-pressed]").First(b => b.TextContent.StartsWith("warning", StringComparison.Ordinal)).Click();
        Assert.Contains("authkeys:2:1", page.Find("table tbody tr th.nowrap").TextContent);
        page.FindAll("input[type=radio]")[1].Change("default");
        page.FindAll(".voter input[type=checkbox]")[0].Change(true);
        page.FindAll("button.primary")[^1].Click();
        var sent = Portal.Imports[^1];
        Assert.Equal(("lvs", "default", "192.168.2.252"), (sent.Name, sent.Timing, sent.Voters.Single().Address));
        Assert.Equal("keepalive 2", System.Text.Encoding.UTF8.GetString(sent.Files.Single().Content));
        Assert.EndsWith("/clusters/lvs/map", Services.GetRequiredService<NavigationManager>().Uri);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_click_on_create_waits_for_the_preview_of_the_last_choice(bool staysPossible)
    {
        Portal.Report = ImportSamples.Report();
        var page = Render<Import>();
        page.FindComponent<Microsoft.AspNetCore.Components.Forms.InputFile>()
            .UploadFiles(InputFileContent.CreateFromText("keepalive 2", "ha.cf"));
        await page.Find("input[maxlength='63']").InputAsync(new ChangeEventArgs { Value = "lvs" });
        await page.Find(".fields button").ClickAsync(new());
        var preview = new TaskCompletionSource();
        Portal.PreviewDelay = preview.Task;

        // A browser drops the click on a button that the choice has disabled a moment before.
        var choice = page.FindAll("input[type=radio]")[1].ChangeAsync(new ChangeEventArgs { Value = "default" });
        Assert.False(page.Find("footer button.primary").HasAttribute("disabled"));
        var click = page.Find("footer button.primary").ClickAsync(new());
        Assert.True(page.Find("footer button.primary").HasAttribute("disabled"));
        Assert.DoesNotContain("import lvs", Portal.Calls);

        if (!staysPossible)
            Portal.Report = Portal.Report with { Problems = [new("/name", "required", "The name is missing.")] };
        preview.SetResult();
        await Task.WhenAll(choice, click);
        Assert.Equal(staysPossible ? 1 : 0, Portal.Calls.Count(call => call == "import lvs"));
    }

    [Fact]
    public void Pasted_text_shows_its_differences_first_and_waits_for_the_takeover_choice()
    {
        const string pasted =
            "==> ha.cf <==\nbcast eth0\nnode a b\nwatchdog /dev/watchdog\n==> haresources <==\na Filesystem::/dev/sdb::/srv::xfs\n";
        var page = Render<Import>();
        page.Find(".paste textarea").Input(pasted);
        page.Find(".paste button").Click();
        page.Find("input[maxlength='63']").Input("lvs");
        var request =
            new ImportRequest { Name = "lvs", AcceptSplitRisk = true, Files = [new("p", System.Text.Encoding.UTF8.GetBytes(pasted))] };
        Portal.Report = ClusterPortal.Shared.Formats.Importer.Read(request);
        page.Find(".fields button").Click();
        Assert.Equal("differences", page.FindAll("h2")[1].Id);
        Assert.Contains("No watchdog resets", page.Find("ul.differences").TextContent);
        Assert.True(page.FindAll("button.primary")[^1].HasAttribute("disabled"));
        page.Find(".question select").Change("timeout");
        Assert.Equal("timeout", Portal.Imports[^1].Answers["takeover.group-Filesystem"]);
        Assert.Equal(request.Files[0].Content, Portal.Imports[^1].Files.Single().Content);
    }

    [Fact]
    public void A_file_that_is_too_large_is_refused_by_name()
    {
        var page = Render<Import>();
        page.FindComponent<Microsoft.AspNetCore.Components.Forms.InputFile>().UploadFiles(InputFileContent.CreateFromBinary(new byte[ImportDraft.MaxBytes + 1], "rubbish.bin"));
        Assert.Contains("rubbish.bin is larger", page.Find("[role=alert]").TextContent);
        Assert.Empty(page.FindAll(".chosen li"));
    }

    [Fact]
    public void An_import_with_errors_cannot_be_created()
    {
        Portal.Report = ImportSamples.Report() with { Topology = null };
        var page = Render<Import>();
        page.FindComponent<Microsoft.AspNetCore.Components.Forms.InputFile>().UploadFiles(InputFileContent.CreateFromText("?", "ha.cf"));
        page.Find("input[maxlength='63']").Input("lvs");
        page.Find(".fields button").Click();
        Assert.Contains("before the cluster can be created", page.Find("[role=alert]").TextContent);
        Assert.Empty(page.FindAll("button.primary"));
    }
}
