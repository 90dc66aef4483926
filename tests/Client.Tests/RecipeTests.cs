using Bunit;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Model.Recipes;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Client.Tests.SampleAnswers;

namespace ClusterPortal.Client.Tests;

public sealed class RecipeTests : Circuit
{
    public static TheoryData<string, ForwardingMethod> Choices()
    {
        var choices = new TheoryData<string, ForwardingMethod>();
        foreach (var recipe in Recipe.All)
        {
            foreach (var method in recipe.HasServers ? recipe.ForwardingMethods : [ForwardingMethod.Gate])
                choices.Add(recipe.Key, method);
        }

        return choices;
    }

    [Theory]
    [MemberData(nameof(Choices))]
    public void Every_recipe_gives_a_valid_topology_that_fails_over(string key, ForwardingMethod forwarding)
    {
        var recipe = Recipe.All.Single(r => r.Key == key);
        var answers = Answered(recipe, forwarding);
        Assert.Null(recipe.Missing(answers));
        var problems = TopologyRules.Check(CanonicalJson.Read(CanonicalJson.WriteIndented(recipe.Build(answers))));
        Assert.DoesNotContain(problems, p => p.Severity == "error" || p.Code is "waits-for-fencing" or "timeout-with-data");
        Assert.Equal(["Port"], SafetyCheck.All(recipe.Build(answers)).Where(c => !c.IsMet).Select(c => c.Key));
        var texts = new TextBook<Strings>();
        string[] keys =
            [$"Recipe_{key}", $"RecipeText_{key}", $"RecipeNeeds_{key}", .. recipe.Fields(answers).Select(f => "RecipeField_" + f.Key)];
        Assert.All(keys, k => Assert.False(texts[k].ResourceNotFound, k));
    }

    [Theory]
    [InlineData("x")]
    [InlineData("192.0.2.100/")]
    [InlineData("192.0.2.100/33")]
    [InlineData("192.0.2.100/24/8")]
    [InlineData("192.0.2.11")]
    public void A_bad_VIP_is_a_validation_error(string vip)
    {
        foreach (var recipe in Recipe.All.Where(r => r is not VirtualMachineRecipe))
        {
            var answers = Answered(recipe);
            answers.Set(RecipeField.Vip, vip);
            Assert.True(TopologyRules.Forbid(TopologyRules.Check(recipe.Build(answers))), recipe.Key);
            var errors = new RecipeErrors(recipe, answers, FormProblems.Of(CanonicalJson.Write(recipe.Build(answers))));
            Assert.Equal([RecipeField.Vip], recipe.Fields(answers).Where(f => errors.Of(f).Count > 0));
        }
    }

    [Fact]
    public void Shared_data_needs_three_voters_and_a_fence_device_for_all_nodes_or_none()
    {
        var recipe = new DatabaseRecipe();
        var answers = Answered(recipe);
        answers.Hosts[1].Bmc = "";
        Assert.Equal("New_MissingBmc", recipe.Missing(answers));
        answers.Hosts[0].Bmc = "";
        Assert.Null(recipe.Missing(answers));
        Assert.Empty(recipe.Build(answers).FenceDevices);
        (answers.Witness.Name, answers.Witness.Address, answers.AcceptSplitRisk) = ("", "", true);
        Assert.Equal("New_MissingVoter", recipe.Missing(answers));
    }

    [Fact]
    public void A_witness_does_not_replace_the_third_node_of_replicated_PostgreSQL()
    {
        var answers = Answered(new DatabaseRecipe());
        Assert.Equal("New_MissingThird", new StreamingRecipe().Missing(answers));
        Assert.Null(new StreamingRecipe().Build(answers).Quorum.Witness);
    }

    [Fact]
    public void Only_named_real_servers_become_voting_nodes()
    {
        var recipe = new LvsRecipe();
        var answers = Answered(recipe);
        (answers.Witness.Name, answers.Witness.Address, answers.Servers[0].Name) = ("", "", "");
        var topology = recipe.Build(answers);
        Assert.Equal((3, 2, QuorumPolicy.Majority),
            (topology.Nodes.Count, topology.VirtualServices[0].RealServers.Count, topology.Quorum.Policy));
        Assert.Equal("New_MissingServerNames", new LvsNfsRecipe().Missing(Answered(new LvsNfsRecipe(), servers: false)));
    }

    [Fact]
    public void A_floating_IP_on_two_nodes_needs_the_risk_accepted_and_no_word_about_directors()
    {
        var page = Render<New>();
        page.Find("input[name=Name]").Input("pair");
        page.Find("input[name=Vip]").Input("192.0.2.100");
        foreach (var (i, text) in new[] { "a", "192.0.2.11", "", "b", "192.0.2.12" }.Index())
            page.FindAll("fieldset input")[i].Input(text);
        Assert.True(page.Find("button.primary").HasAttribute("disabled"));
        page.Find("input[type=checkbox]").Change(true);
        Assert.DoesNotMatch(@"(?i)\bdirectors?\b", page.Markup);
        page.Find("button.primary").Click();
        Assert.Equal(["create"], Portal.Calls);
    }

    [Fact]
    public void A_duplicate_is_created_only_after_its_warning()
    {
        Portal.PlanToGive = new([new("/name", TopologyPlan.DuplicateCluster, "web also has the node a", "warning")], []);
        var page = Render<New>();
        page.Find("input[name=Name]").Input("pair");
        page.Find("input[name=Vip]").Input("192.0.2.100");
        foreach (var (i, text) in new[] { "a", "192.0.2.11", "", "b", "192.0.2.12" }.Index())
            page.FindAll("fieldset input")[i].Input(text);
        page.Find("input[type=checkbox]").Change(true);
        page.Find("button.primary").Click();
        Assert.Contains("web also has the node a", page.Find("[role=alert]").TextContent, StringComparison.Ordinal);
        Assert.Empty(Portal.Calls);
        page.Find("button.primary").Click();
        Assert.Equal(["create"], Portal.Calls);
    }

    [Fact]
    public void The_NFS_pair_says_that_it_takes_over_without_fencing()
    {
        var page = Render<New>();
        page.FindAll(".ways button")[Recipe.All.ToList().FindIndex(r => r is WebNfsRecipe)].Click();
        Assert.Contains("takeover: timeout is set for web", page.Find(".checklist").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_second_address_is_missed_at_the_node_that_lacks_it()
    {
        var page = Render<New>();
        page.Find("input[name=Name]").Input("pair");
        page.Find("input[name=Vip]").Input("192.0.2.100");
        foreach (var (i, text) in new[] { "a", "192.0.2.11", "10.0.0.1", "b", "192.0.2.12" }.Index())
            page.FindAll("fieldset input")[i].Input(text);
        Assert.Equal("Nodes 2: Address, second path", Assert.Single(page.FindAll("[aria-invalid]")).GetAttribute("aria-label"));
        Assert.Equal("No second heartbeat path", page.Find(".checklist .warn").TextContent);
    }
}
