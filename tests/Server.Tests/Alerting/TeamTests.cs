using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Server.Tests.Accounts;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Trials;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>Acknowledgements, default recipients and the language of messages. The last two hold for a whole portal.</summary>
[Trait("Suite", "extended")]
public sealed class TeamTests(HastyPortal hasty) : IClassFixture<HastyPortal>, IAsyncLifetime
{
    private readonly string _name = Samples.Name();

    private PortalFixture Portal => hasty.Portal;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await using var admin = new DashboardUser(Portal, Roles.Admin);
        await admin.Pages.SetAlertLanguage(isChinese: false);
        while (await admin.Pages.ReadAlertDefaults() is { Recipients.Count: > 0 } defaults)
            Assert.True((await admin.Pages.RemoveDefaultRecipient(0, defaults.Version)).Ok);
    }

    [Fact]
    public async Task An_acknowledgement_says_who_and_why_and_ends_with_its_alert()
    {
        await CreateAsync(_name);
        using var user = new CliUser();
        user.Variables["CLUSTERPORTAL_URL"] = Portal.Address.ToString();
        user.Variables["CLUSTERPORTAL_TOKEN"] = await Portal.TokenAsync(Roles.Operator);
        user.Variables["CLUSTERPORTAL_CLUSTER"] = _name;
        await user.FailsAsync(6, "has no open alert", "alerts", "acknowledge");
        await FallSilentAsync();
        await user.FailsAsync(6, "These are: cluster-silent", "alerts", "acknowledge", "node-lost:lb9");

        var said = await user.OkAsync("alerts", "acknowledge", "-m", "new <switch>");
        Assert.Matches("cluster-silent.* was acknowledged by .* new <switch>", said);
        await Portal.UntilAsync(_name, status => status.Alerts.Open is [{ Acknowledgement.Note: "new <switch>" }]);

        await using (await PlayedAgent.StartAsync(Portal, Samples.Topology(_name), "lb1", owner: "lb1"))
            await Portal.UntilAsync(_name, status => status.Alerts.Open.All(alert => alert.Kind != ProblemCode.ClusterSilent));
        var again = await Portal.UntilAsync(_name, status => status.Alerts.Open.Any(alert => alert.Kind == ProblemCode.ClusterSilent));
        Assert.All(again.Alerts.Open, alert => Assert.Null(alert.Acknowledgement));
    }

    [Theory]
    [InlineData(Roles.Viewer, "mine", 1, HttpStatusCode.Forbidden)]
    [InlineData(Roles.Operator, "two\nlines", 1, HttpStatusCode.BadRequest)]
    [InlineData(Roles.Operator, "x", AlertSilence.LongestReason + 1, HttpStatusCode.BadRequest)]
    public async Task An_acknowledgement_needs_an_operator_and_one_short_line(string role, string text, int times, HttpStatusCode refusal)
    {
        await CreateAsync(_name);
        using var client = Portal.With(await Portal.TokenAsync(role));
        var note = string.Concat(Enumerable.Repeat(text, times));

        Assert.Equal(refusal, (await client.PostAsJsonAsync($"/api/v1/clusters/{_name}/alerts/acknowledge", new { note })).StatusCode);
    }

    [Fact]
    public async Task Default_recipients_get_the_alerts_of_the_clusters_that_have_none()
    {
        await using var everybody = await Receiver.StartAsync();
        await using var team = await Receiver.StartAsync();
        await using var admin = new DashboardUser(Portal, Roles.Admin);
        var withTeam = Samples.Name();
        await CreateAsync(_name);
        await CreateAsync(withTeam, team.Url);
        Assert.True((await admin.Pages.AddDefaultRecipient(everybody.Url + "/hush")).Ok);

        await admin.Pages.TestAlerts(withTeam);
        await FallSilentAsync();
        await team.ToldAsync("Test alert");
        await everybody.ToldAsync("No agent reports");
        Assert.DoesNotContain(everybody.Lines, line => line.Contains("Test alert", StringComparison.Ordinal));

        Assert.Null(Portal.Live.Find(withTeam)!.Snapshots.Now.Alerts.DefaultRecipients);
        Assert.EndsWith("/***", Assert.Single(Portal.Live.Find(_name)!.Snapshots.Now.Alerts.DefaultRecipients!));
        Assert.Equal(0, await Portal.SqlAsync("UPDATE alert_settings SET version = version WHERE sealed LIKE '%hush%'"));
    }

    [Fact]
    public async Task A_message_for_a_removed_default_recipient_does_not_blame_the_topology()
    {
        await using var receiver = await Receiver.StartAsync();
        await using var admin = new DashboardUser(Portal, Roles.Admin);
        receiver.Answer = (503, "");
        await CreateAsync(_name);
        Assert.True((await admin.Pages.AddDefaultRecipient(receiver.Url)).Ok);
        await admin.Pages.TestAlerts(_name);
        await Wait.UntilAsync(() => Task.FromResult(!receiver.Requests.IsEmpty), "the first attempt is made");

        Assert.True((await admin.Pages.RemoveDefaultRecipient(0, (await admin.Pages.ReadAlertDefaults()).Version)).Ok);

        await Portal.UntilAsync(_name, status => status.Alerts.Deliveries.Any(one => one.Error == "the recipient has been removed"));
    }

    [Fact]
    public async Task Only_an_admin_of_all_clusters_changes_the_defaults_and_a_second_portal_follows()
    {
        await using var local = new DashboardUser(Portal, Roles.Admin, [_name]);
        await using var admin = new DashboardUser(Portal, Roles.Admin);
        await CreateAsync(_name);
        var second = await PortalFixture.BesideAsync(Portal);
        Assert.Equal(Codes.Forbidden, (await local.Pages.AddDefaultRecipient("ops@example.net")).Error?.Code);
        Assert.Equal(Codes.Forbidden, (await local.Pages.SetAlertLanguage(isChinese: true)).Error?.Code);
        Assert.Equal(Codes.Invalid, (await admin.Pages.AddDefaultRecipient("nobody")).Error?.Code);

        var stale = (await admin.Pages.ReadAlertDefaults()).Version;
        Assert.True((await admin.Pages.AddDefaultRecipient(" ops@example.net")).Ok);
        Assert.Equal(Codes.Conflict, (await admin.Pages.AddDefaultRecipient("ops@example.net")).Error?.Code);
        Assert.Equal(Codes.PreconditionFailed, (await admin.Pages.RemoveDefaultRecipient(0, stale)).Error?.Code);
        await second.UntilAsync(_name, status => status.Alerts.DefaultRecipients is ["ops@example.net"]);
        await ((IAsyncLifetime)second).DisposeAsync();
    }

    [Fact]
    public async Task Chat_is_Chinese_on_request_and_programs_still_get_English()
    {
        await using var chat = await Receiver.StartAsync();
        await using var program = await Receiver.StartAsync();
        await using var admin = new DashboardUser(Portal, Roles.Admin);
        await CreateAsync(_name, chat.Url + "/#format=slack", program.Url);
        Assert.True((await admin.Pages.SetAlertLanguage(isChinese: true)).Ok);

        await FallSilentAsync();
        await program.ToldAsync("No agent reports");
        await Wait.UntilAsync(() => Task.FromResult(!chat.Requests.IsEmpty), "the chat has a message");
        var text = (string)chat.Requests.First().Body["text"]!;
        Assert.Matches(@"\[警告\] \p{IsCJKUnifiedIdeographs}", text);
        Assert.DoesNotMatch("No agent|What to do", text);
        Assert.DoesNotContain(program.Alerts[0].AsObject(), member => member.Key is "chinese" or "root");
    }

    private Task<string> CreateAsync(string name, params string[] webhooks) =>
        Portal.CreateAsync(Samples.Topology(name) with { Groups = [], VirtualServices = [], Alerts = new() { Webhooks = webhooks } });

    private async Task FallSilentAsync()
    {
        await (await TestAgent.ConnectAsync(Portal, _name, "lb1")).DisposeAsync();
        await Portal.UntilAsync(_name, status => status.Alerts.Open.Count > 0);
    }
}
