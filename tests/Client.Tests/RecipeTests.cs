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
    public void No_recipe_lists_the_nodes_of_a_condition() => Assert.All(
        Recipe.All.SelectMany(recipe => recipe.Build(Answered(recipe)).Groups).SelectMany(group => group.Conditions ?? []),
        condition => Assert.Empty(condition.Nodes));

    [Fact]
    public void A_floating_IP_takes_a_DNS_check_that_also_asks_the_VIP()
    {
        var recipe = new FloatingIpRecipe();
        var answers = Answered(recipe);
        var fields = recipe.Fields(answers).ToDictionary(field => field.Key, StringComparer.Ordinal);
        answers.Set(fields["TestedPort"], "53");
        answers.Set(fields["CheckUrl"], "dns://127.0.0.1/router.lan");

        var topology = recipe.Build(answers);

        Assert.Equal("router.lan", Assert.IsType<CheckCondition>(Assert.Single(topology.Groups[0].Conditions!)).Check.Request);
        Assert.Equal("dns", DefaultClientChecks.Add(topology).Groups[0].ClientCheck!.Service);
        answers.Set(fields["CheckUrl"], "dns://router.lan");
        Assert.Equal("New_MissingCheckUrl", recipe.Missing(answers));
    }

    [Fact]
    public void Shared_data_needs_three_voters_and_a_fence_device_for_all_nodes_or_none()
    {
        var recipe = new DatabaseRecipe();
        var answers = Answered(recipe);
        answers.Machines[1].Bmc = "";
        Assert.Equal("New_MissingBmc", recipe.Missing(answers));
        answers.Machines[0].Bmc = "";
        Assert.Null(recipe.Missing(answers));
        Assert.Empty(recipe.Build(answers).FenceDevices);
        answers.Machines.RemoveAll(machine => machine.Role == MachineRole.Witness);
        answers.AcceptSplitRisk = true;
        Assert.Equal("New_MissingVoter", recipe.Missing(answers));
    }

    [Fact]
    public void Replicated_PostgreSQL_takes_a_witness_and_lets_its_primary_commit_alone()
    {
        var answers = Answered(new DatabaseRecipe());
        Assert.Null(new StreamingRecipe().Missing(answers));
        var topology = new StreamingRecipe().Build(answers);
        Assert.NotNull(topology.Quorum.Witness);
        Assert.True(topology.Groups[0].Resources is [OcfResource { CommitAlone: true }]);
    }

    [Fact]
    public void The_directors_of_an_LVS_pair_do_not_depend_on_the_votes_of_their_servers()
    {
        var recipe = new LvsRecipe();
        var answers = Answered(recipe);
        answers.Machines.RemoveAll(machine => machine.Role == MachineRole.Witness);
        answers.AcceptSplitRisk = true;

        var topology = recipe.Build(answers);

        Assert.Equal((2, QuorumPolicy.TwoNode), (topology.Nodes.Count, topology.Quorum.Policy));
        Assert.All(topology.VirtualServices[0].RealServers, server => Assert.NotNull(server.Name));
        Assert.True(new RecipeReview(recipe, answers).IsReady);
    }

    [Fact]
    public void On_request_named_real_servers_become_voting_nodes()
    {
        var recipe = new LvsRecipe();
        var answers = Answered(recipe);
        answers.ServersRunAgents = true;
        answers.Machines.RemoveAll(machine => machine.Role == MachineRole.Witness);
        answers.Machines.First(machine => machine.IsServer).Name = "";
        var topology = recipe.Build(answers);
        Assert.Equal((3, 2, QuorumPolicy.Majority),
            (topology.Nodes.Count, topology.VirtualServices[0].RealServers.Count, topology.Quorum.Policy));
        Assert.Equal("New_MissingServerNames", new LvsNfsRecipe().Missing(Answered(new LvsNfsRecipe(), servers: false)));
    }

    [Fact]
    public void A_floating_IP_on_two_nodes_needs_the_risk_accepted_and_no_word_about_directors()
    {
        var page = Pair();
        Assert.True(page.Find("button.primary").HasAttribute("disabled"));
        Assert.Equal("Add a third voter, or accept the risk of split-brain.", page.Find("#next").TextContent);
        page.Find(".risk input").Change(true);
        Assert.DoesNotMatch(@"(?i)\bdirectors?\b", page.Markup);
        page.Find("button.primary").Click();
        Assert.Equal(["create"], Portal.Calls);
    }

    [Fact]
    public void A_duplicate_is_created_only_after_its_warning()
    {
        Portal.PlanToGive = new([new("/name", TopologyPlan.DuplicateCluster, "web also has the node a", "warning")], []);
        var page = Pair();
        page.Find(".risk input").Change(true);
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
    public void A_missing_second_address_is_named_beside_the_button_and_a_wrong_one_at_its_field()
    {
        var page = Pair();
        page.Find("[name=SecondPath]").Change(nameof(SecondPath.Network));
        page.Find("[aria-label='Second address of machine 1']").Input("10.0.0.1");
        Assert.Empty(page.FindAll("[aria-invalid]"));
        Assert.StartsWith("Enter the second address of every machine", page.Find("#next").TextContent, StringComparison.Ordinal);
        Assert.Equal("No second heartbeat path", page.Find(".checklist .warn").TextContent);

        page.Find("[aria-label='Second address of machine 2']").Input("x");
        Assert.Equal("Second address of machine 2", Assert.Single(page.FindAll("[aria-invalid]")).GetAttribute("aria-label"));
    }

    [Fact]
    public void Every_recipe_opens_without_an_error_and_says_what_it_needs()
    {
        Assert.All(Recipe.All, recipe =>
        {
            var page = Open(recipe.Key);
            Assert.Empty(page.FindAll("[aria-invalid], .bad"));
            Assert.Equal("Fill in the fields marked *.", page.Find("button:disabled + #next").TextContent);
        });
    }

    [Fact]
    public void The_LVS_recipe_builds_the_cluster_of_the_demo()
    {
        var demo = CanonicalJson.Read(YamlDocument.Read(DemoFiles.Read("topology.yaml")).Json);
        var page = Open("Lvs");
        page.Find("[name=Name]").Input(demo.Name);
        page.Find("[name=Vip]").Input("192.168.2.254");
        page.Find("[name=Scheduler]").Change("lc");
        page.Find("[name=Check]").Input("/lvs_testpage.html");
        page.Find("[name=Receive]").Input("test Page");
        page.Find("[name=Interval]").Input("5");
        page.Find("[name=Timeout]").Input("5");
        page.Find("[name=Fallback]").Input("127.0.0.1");
        page.Find("[name=Ping]").Input("192.168.2.1, 192.168.2.2");
        page.Find("[name=FailsBack]").Change(true);
        page.Find("[name=ServersRunAgents]").Change(true);
        page.Find("[name=SecondPath]").Change(nameof(SecondPath.Link));
        foreach (var (i, node) in demo.Nodes.Index())
            Enter(page, i + 1, node.Name, node.Addresses[0].Address);
        page.Find("[aria-label='Role of machine 1']").Change(nameof(MachineRole.HostAndServer));
        page.Find("[aria-label='Role of machine 2']").Change(nameof(MachineRole.HostAndServer));

        var built = page.FindComponent<Components.SafetyChecklist>().Instance.Topology;
        Assert.Equal(Shape(demo), Shape(built));
        Assert.Equal([true, true, false, false], built.Nodes.Select(node => LocalInterfaces.Uses(node, built.Paths[1])));
        Assert.Empty(page.FindAll(".checklist .warn, button:disabled"));
    }

    [Theory]
    [InlineData("Lvs", MachineRole.Host, MachineRole.Server, "New_MissingDirector")]
    [InlineData("Lvs", MachineRole.Server, MachineRole.Host, "New_MissingServers")]
    [InlineData("Lvs", MachineRole.Server, MachineRole.Witness, "New_TooManyWitnesses")]
    [InlineData("Database", MachineRole.Witness, MachineRole.Host, "New_TooManyHosts")]
    [InlineData("FloatingIp", MachineRole.Host, MachineRole.Witness, "New_MissingHosts")]
    public void Roles_that_do_not_fit_the_recipe_are_explained(string key, MachineRole from, MachineRole to, string reason)
    {
        var recipe = Recipe.All.Single(r => r.Key == key);
        var answers = Answered(recipe);
        answers.Machines.FindAll(machine => machine.Role == from).ForEach(machine => machine.Role = to);

        Assert.Equal(reason, new RecipeReview(recipe, answers).NextStep);
        Assert.False(new TextBook<Strings>()[reason].ResourceNotFound);
    }

    private static string[] Shape(ClusterTopology cluster)
    {
        var service = cluster.VirtualServices[0];
        return
        [
            $"{cluster.Quorum} {cluster.Failback} {cluster.Nodes.MaxBy(node => node.Priority)!.Name}",
            $"{service.Address}:{service.Port} {service.Scheduler} {service.Check.Request} {service.Check.Receive}",
            $"{service.Fallback} {service.Check.IntervalMs} {service.Check.TimeoutMs}",
            .. cluster.Nodes.Select(node => $"{node.Name} {node.Addresses.Single()} {string.Join(' ', node.Roles)}"),
            .. cluster.Paths.Select(path => $"{path.Kind} {path.Interface}"),
            .. cluster.PingGroups.SelectMany(group => group.Addresses),
            .. service.RealServers.Select(server => $"{server.Address} {server.Forwarding}"),
        ];
    }

    private static void Enter(IRenderedComponent<New> page, int row, string name, string address)
    {
        page.Find($"[aria-label='Host name of machine {row}']").Input(name);
        page.Find($"[aria-label='IP address of machine {row}']").Input(address);
    }

    private IRenderedComponent<New> Open(string recipe)
    {
        var page = Render<New>();
        page.Find($"button[name={recipe}]").Click();
        return page;
    }

    private IRenderedComponent<New> Pair()
    {
        var page = Open("FloatingIp");
        page.Find("input[name=Name]").Input("pair");
        page.Find("input[name=Vip]").Input("192.0.2.100");
        Enter(page, 1, "a", "192.0.2.11");
        Enter(page, 2, "b", "192.0.2.12");
        return page;
    }
}
