using System.Net;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Operations;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Admission;

/// <summary>A request is judged in the state in which it takes effect.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class AdmissionTests(PortalFixture portal) : PlayedCluster(portal)
{
    private const string AllStops = "192.0.2.100 stop, http stop";

    private ClusterTopology Banned => Topology with { Groups = [Topology.Groups[0] with { Preferences = [new("lb2", 1)] }] };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Of_two_simultaneous_standbys_that_may_only_interrupt_one_is_refused(bool throughTwoPortals)
    {
        await using var second = throughTwoPortals ? await SecondPortal.BesideAsync(Portal) : null;
        await ReportingAsync(second?.Portal ?? Portal);

        for (var round = 0; round < 5; round++)
        {
            var answers = await Task.WhenAll(
                PostAsync("/actions/standby?allow=interruption", new { node = "lb1" }),
                PostAsync("/actions/standby?allow=interruption", new { node = "lb2" }, second?.Portal));

            var admitted = Assert.Single(answers, answer => answer.Status == HttpStatusCode.Accepted).Body;
            Assert.Equal(AllStops, Effects(Assert.Single(answers, answer => answer.Status == HttpStatusCode.Conflict).Body));
            await PostAsync("/actions/online", new { node = (string?)admitted["subject"] });
        }
    }

    [Fact]
    public async Task The_CLI_blames_only_a_flag_that_was_given()
    {
        await PostAsync("/actions/standby", new { node = "lb2" });

        await User.FailsAsync(7, "could cause an outage", "out-of-service", "lb1");
        await User.FailsAsync(7, "--allow none forbids", "out-of-service", "lb1", "--allow", "none");
    }

    [Fact]
    public async Task Of_two_simultaneous_drains_of_the_last_servers_one_is_refused()
    {
        await using var second = await SecondPortal.BesideAsync(Portal);
        await ReportingAsync(second.Portal);

        var answers = await Task.WhenAll(
            PostAsync("/actions/drain?allow=interruption", new { service = "http", realServer = "192.0.2.21:80" }),
            PostAsync("/actions/drain?allow=interruption", new { service = "http", realServer = "192.0.2.22:80" }, second.Portal));

        Assert.Equal([HttpStatusCode.Accepted, HttpStatusCode.Conflict], answers.Select(answer => answer.Status).Order());
    }

    [Fact]
    public async Task A_call_that_allows_a_stop_is_told_what_it_does_after_the_one_before()
    {
        await PostAsync("/actions/standby", new { node = "lb1" });

        var (status, body) = await PostAsync("/actions/standby?allow=stop", new { node = "lb2" });
        Assert.Equal((HttpStatusCode.Accepted, AllStops), (status, Effects(body)));
    }

    [Fact]
    public async Task A_yes_on_a_terminal_covers_only_what_was_shown()
    {
        var withoutService = Banned with { VirtualServices = [] };
        string[] words = [.. CliUser.Program, "apply", "-f", User.Write("c.json", CanonicalJson.Write(withoutService))];
        using var command = new RunningCommand(
            ["script", "--quiet", "--return", "--command", string.Join(' ', words.Select(word => $"'{word}'")), "/dev/null"],
            User.Variables);
        await command.PrintedAsync("Continue? [y/N]");
        Assert.Contains("moves from lb1 to lb2", command.Now.Out, StringComparison.Ordinal);

        await PostAsync("/actions/standby", new { node = "lb2" });
        await command.Process.StandardInput.WriteAsync("y\n");
        await command.PrintedAsync("VIP 192.0.2.100 stops.");
        await command.Process.StandardInput.WriteAsync("n\n");
        await command.Process.WaitForExitAsync().WaitAsync(Wait.Patience);
        Assert.Equal((1, 1), (command.Process.ExitCode, Revision));
    }

    [Fact]
    public async Task The_consent_of_a_plan_admits_that_plan()
    {
        var plan = (await PutAsync(Banned, "?dryRun=true")).Body;

        Assert.Equal(HttpStatusCode.Conflict, (await PutAsync(Banned, "?accept=none")).Status);
        Assert.Equal(HttpStatusCode.OK, (await PutAsync(Banned, $"?accept={plan["consent"]}")).Status);
    }

    [Fact]
    public async Task A_cancellation_has_a_plan_once_the_owner_has_the_revision()
    {
        var group = Topology.Groups[0];
        var resized = group with { Resources = [(IpResource)group.Resources[0] with { PrefixLength = 25 }, group.Resources[1]] };
        Agents[0].ReportsUpTo = 1; // so the rollout waits in its last stage
        Timing quick = new() { KeepaliveMs = 100, WarntimeMs = 200, DeadtimeMs = 400 };
        var id = (await PutAsync(Topology with { Groups = [resized], Timing = quick }, "?trial=true")).Body["id"];
        await Wait.UntilAsync(() => Portal.Live.Find(Topology.Name)!.Head.Trial?.Released.Contains("lb1") == true, "lb1 has it");

        var refused = await User.RunAsync(7, ["cancel", $"{id}", "--allow", "none"]);
        Assert.Contains("VIP 192.0.2.100 restarts on lb1", refused.Errors, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Conflict, (await PostAsync($"/operations/{id}/cancel?allow=none", body: null)).Status);
        Assert.Equal(HttpStatusCode.OK, (await PostAsync($"/operations/{id}/cancel?dryRun=true", body: null)).Status);
        Assert.Equal(2, Revision);
        var (status, body) = await PostAsync($"/operations/{id}/cancel", body: null);
        Assert.Equal((HttpStatusCode.Accepted, "192.0.2.100 restart, http restart"), (status, Effects(body)));
        await Wait.UntilAsync(() => Revision == 3, "it is rolled back");
    }
}
