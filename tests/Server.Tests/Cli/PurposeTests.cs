using ClusterPortal.Server.Tests.Admission;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>Through a portal, exit code 0 means that the purpose was met, or the command says what it has left open.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class PurposeTests(PortalFixture portal) : PlayedCluster(portal)
{
    [Fact]
    public async Task Stop_and_start_wait_for_the_group_also_when_they_are_repeated()
    {
        await TimesOutAsync("vip still runs on lb1", "stop");
        await TimesOutAsync("vip still runs on lb1", "stop");
        Agents[0].Adjusts = report => report with { Groups = [report.Groups[0] with { State = GroupState.Stopped }] };
        Assert.EndsWith("unchanged: revision 2.\n", await User.OkAsync("stop", "vip"), StringComparison.Ordinal);

        await TimesOutAsync("vip does not run completely yet", "start");
        Agents[0].Adjusts = report => report;
        await User.OkAsync("start", "vip");

        async Task TimesOutAsync(string missing, string verb) =>
            Assert.Contains(missing, (await User.RunAsync(8, [verb, "vip", "--timeout", "3"])).Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/groups/vip/conditions={kind: script, name: app, command: [/no/check]}", "--add", "/groups/0/conditions/0/command")]
    [InlineData("/virtualServices/http/check={type: command, command: [/no/check]}", "--set", "/virtualServices/0/check/command")]
    public async Task A_check_whose_program_is_missing_is_refused(string edit, string option, string pointer)
    {
        Agents[0].Adjusts = report => report.Serving().Directing(Topology.VirtualServices[0]);
        await Portal.UntilAsync(Topology.Name, status => status.Nodes[0].Report!.Checks.Count > 0);
        Find(new(pointer, DraftFinding.ProgramMissing, "there is no program /no/check", DraftEffect.Fails));

        Assert.Matches("(?s)no program /no/check.*--allow stop.* stops", (await User.RunAsync(7, ["edit", option, edit])).Errors);
        Assert.Equal(1, Revision);
    }

    [Fact]
    public async Task A_new_VIP_that_no_node_can_start_is_refused()
    {
        const string group = "/groups={name: more, resources: [{kind: ip, name: more, address: 192.0.2.101, interface: eht0}]}";
        Find(new("/groups/1/resources/0/interface", DraftFinding.InterfaceMissing, "there is no interface eht0", DraftEffect.Fails));

        var refused = await User.RunAsync(7, ["edit", "--add", group]);

        Assert.Contains("VIP 192.0.2.101 cannot start on any node.", refused.Errors, StringComparison.Ordinal);
        Agents[1].Checks = _ => new([], Complete: true);
        await User.OkAsync("edit", "--add", group, "--no-wait");
    }

    [Fact]
    public async Task A_cleanup_with_nothing_to_do_succeeds_and_the_dry_run_of_an_obstructed_move_fails()
    {
        Assert.Equal("No node has a recorded failure of vip.\ncleanup vip: done\n", await User.OkAsync("cleanup", "vip"));

        var failed = new CandidateReport("lb2", "ruled-out", Score: null, "failed");
        Agents[0].Adjusts = report => report with { Placement = [new() { Group = "vip", Target = "lb1", Candidates = [failed] }] };
        await Portal.UntilAsync(Topology.Name, status => status.Nodes[0].Report!.Placement.Count > 0);
        var planned = await User.RunAsync(7, ["move", "vip", "lb2", "--dry-run"]);
        Assert.Contains("vip cannot move to lb2 now", planned.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_that_does_not_wait_or_has_no_agents_says_so()
    {
        await SaysAsync("has not waited", "stop", "vip", "--no-wait");
        await SaysAsync("has not waited", "standby", "lb2", "--no-wait");

        var fresh = Samples.Topology(Samples.Name());
        User.Variables["CLUSTERPORTAL_CLUSTER"] = fresh.Name;
        await SaysAsync("only saved", "apply", "-f", User.Write("c.json", CanonicalJson.Write(fresh)));
        await SaysAsync("only saved", "drain", "web2");
        await SaysAsync("only saved", "stop", "vip");

        async Task SaysAsync(string text, params string[] arguments)
        {
            var outcome = await User.RunAsync(0, arguments);
            Assert.Contains(text, outcome.Out + outcome.Errors, StringComparison.Ordinal);
        }
    }

    private void Find(DraftFinding finding)
    {
        foreach (var agent in Agents)
            agent.Checks = _ => new([finding], Complete: true);
    }
}
