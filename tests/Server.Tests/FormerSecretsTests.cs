using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Server.Tests;

/// <summary>An agent that masks nothing, at a portal that started after the password had changed.</summary>
[Collection(PortalCollection.Name)]
public sealed class FormerSecretsTests(PortalFixture portal)
{
    private const string Leak = "Xq7leak";

    /// <summary>JSON escapes two of its characters.</summary>
    private const string Former = $"+{Leak}\"1";

    private readonly string _name = Samples.Name();

    [Fact]
    public async Task Status_events_and_report_hide_the_secrets_of_stored_revisions()
    {
        await CreateAndChangeAsync();
        var said = JsonSerializer.Serialize(new { detail = $"stored {Former}" });
        await portal.SqlAsync("INSERT INTO events (cluster_id, node, \"order\", at, kind, severity, data) "
            + $"VALUES ('{portal.Live.Find(_name)!.Head.Id}', 'lb1', 1, now(), 'group-failed', 3, '{said}')");
        await using var restarted = await PortalFixture.BesideAsync(portal);
        await using var agent = await ConnectAsync(restarted);

        await agent.ReportAsync(TestAgent.Report("lb1", 1) with { Warnings = [$"reported {Former}"] });
        await agent.EventsAsync(TestAgent.Event(1, EventKind.GroupFailed, 0, ("detail", $"delivered {Former}")));
        await restarted.UntilAsync(_name, status => status.Nodes[0].Report is not null);

        using var admin = restarted.Admin();
        var (status, events) = (await admin.GetStringAsync(Url("status")), await admin.GetStringAsync(Url("events")));
        AssertMasked(status, "reported", "stored");
        AssertMasked(events, "delivered", "stored");
        AssertMasked(await ReportAsync(admin), "reported", "delivered", "stored", "logged", "answered");
    }

    [Fact]
    public async Task The_report_reaches_further_back_than_the_start_of_a_portal()
    {
        await CreateAndChangeAsync();
        for (var i = 0; i < 101; i++)
            await portal.DescribeAsync(_name, $"change {i}");
        await using var restarted = await PortalFixture.BesideAsync(portal);
        await using var agent = await ConnectAsync(restarted);
        using var admin = restarted.Admin();
        AssertMasked(await ReportAsync(admin), "logged", "answered");
    }

    private static void AssertMasked(string text, params string[] words)
    {
        Assert.DoesNotContain(Leak, text, StringComparison.Ordinal);
        Assert.All(words, word => Assert.Contains($"{word} ***", text, StringComparison.Ordinal));
    }

    private async Task CreateAndChangeAsync()
    {
        var sample = Samples.Topology(_name);
        var check = new HealthCheck { Type = CheckType.Negotiate, Service = "http", Login = "probe", Password = Former };
        var service = sample.VirtualServices[0] with { Check = check };
        await portal.CreateAsync(sample with { VirtualServices = [service] });
        using var changed = await portal.ChangeAsync(_name, _ => sample);
        changed.EnsureSuccessStatusCode();
    }

    private async Task<TestAgent> ConnectAsync(PortalFixture to)
    {
        var agent = await TestAgent.ConnectAsync(to, _name, "lb1");
        SupportFile[] files =
            [new("journal.txt", $"logged {Former}\n"), new("status.json", JsonSerializer.Serialize(new { error = $"answered {Former}" }))];
        agent.Hub.On(nameof(IAgentClient.Execute), (AgentCommand _) => Task.FromResult(new CommandResult(true) { Files = files }));
        await agent.HelloAsync();
        return agent;
    }

    private string Url(string part) => $"/api/v1/clusters/{_name}/{part}";

    private async Task<string> ReportAsync(HttpClient admin)
    {
        await using var archive = new TarReader(new GZipStream(await admin.GetStreamAsync(Url("report")), CompressionMode.Decompress));
        List<string> texts = [];
        while (await archive.GetNextEntryAsync() is { } entry)
        {
            using var reader = new StreamReader(entry.DataStream ?? Stream.Null, leaveOpen: true);
            texts.Add(await reader.ReadToEndAsync());
        }

        return string.Concat(texts);
    }
}
