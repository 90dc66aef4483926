using System.Net;
using ClusterPortal.Server.Tests.Trials;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>Triggers fail the writes as a full disk does. <c>DatabaseFaultTests</c> fills a real one.</summary>
[Trait("Suite", "extended")]
public sealed class FullDiskAlertTests : IAsyncLifetime
{
    private readonly PortalFixture _portal = new() { Settings = { ["Alerts:SilenceSeconds"] = "1", ["Alerts:HoldSeconds"] = "1" } };

    public Task InitializeAsync() => _portal.InitializeAsync();

    public Task DisposeAsync() => ((IAsyncLifetime)_portal).DisposeAsync();

    [Theory]
    [InlineData("INSERT ON alerts")]
    [InlineData("UPDATE ON alert_deliveries")]
    public async Task An_alert_is_sent_while_the_disk_is_full_and_not_again_afterwards(string failingWrite)
    {
        await using var receiver = await Receiver.StartAsync();
        using var anyone = _portal.Anonymous();
        var topology = Samples.Topology("web") with { Groups = [], VirtualServices = [], Alerts = new() { Webhooks = [receiver.Url] } };
        await _portal.CreateAsync(topology);
        await _portal.SqlAsync($"""
            CREATE FUNCTION no_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
            CREATE FUNCTION no_table() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
            CREATE TRIGGER no_row BEFORE {failingWrite} FOR EACH ROW EXECUTE FUNCTION no_row();
            CREATE EVENT TRIGGER no_table ON ddl_command_start WHEN TAG IN ('CREATE TABLE AS') EXECUTE FUNCTION no_table()
            """);

        await (await TestAgent.ConnectAsync(_portal, "web", "lb1")).DisposeAsync();
        await receiver.ToldAsync("[warning] No agent reports");
        using var readiness = await anyone.GetAsync("/readyz");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, readiness.StatusCode);
        Assert.Equal("database-full\n", await readiness.Content.ReadAsStringAsync());

        await _portal.SqlAsync("DROP FUNCTION no_row, no_table CASCADE");
        await _portal.UntilAsync("web", s => s is { PortalTrouble: null, Alerts.Open.Count: 1 });
        Assert.Equal("ready\n", await anyone.GetStringAsync("/readyz"));
        await using var agent = await PlayedAgent.StartAsync(_portal, topology, "lb1", owner: "lb1");
        await receiver.ToldAsync("[resolved] No agent reports");

        var sent = receiver.Alerts.Where(alert => (string?)alert["kind"] == "cluster-silent").ToList();
        Assert.Equal("resolved", (string?)sent[1]["state"]);
        Assert.Equal((string?)sent[0]["id"], (string?)sent[1]["id"]);
    }
}
