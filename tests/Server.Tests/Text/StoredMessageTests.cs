using System.Globalization;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Trials;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Text;

/// <summary>Messages and their keys, through the hub, the database and REST.</summary>
[Collection(PortalCollection.Name)]
public sealed class StoredMessageTests(PortalFixture portal)
{
    private const string UnkeyedRefusal = "its signature is not the portal's";
    private const string ReleasedRollback = "revision 3, one change: revision 2 taken back: lb2 no longer hears lb1";

    private readonly string _cluster = Samples.Name();

    private AuditLog Audit => portal.Services.GetRequiredService<AuditLog>();

    [Fact]
    public async Task An_event_keeps_its_key_and_one_without_a_key_keeps_its_English()
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        var reworded = Sentence.Text($"it is not signed by the portal");
        await using var agent = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await agent.EventsAsync(
            TestAgent.Event(1, EventKind.RevisionRefused, 0, ("reason", UnkeyedRefusal)),
            TestAgent.Event(2, EventKind.RevisionRefused, 0, ("reason", reworded)));

        var page = await GetAsync<EventPage>($"clusters/{_cluster}/events?kind={EventKind.RevisionRefused}");
        Assert.Equal([reworded, UnkeyedRefusal], page.Events.Select(e => e.Data["reason"]));
        Assert.Equal(["revision.wrong-signature", null], page.Events.Select(e => e.KeyedData?["reason"].Key));
        var live = await portal.UntilAsync(_cluster, s => s.RecentEvents.Count(e => e.Kind == EventKind.RevisionRefused) == 2);
        var shown = page.Events.Concat(live.RecentEvents.Where(e => e.Kind == EventKind.RevisionRefused).OrderByDescending(e => e.Order));
        Assert.Equal(["签名不是门户的", UnkeyedRefusal, "签名不是门户的", UnkeyedRefusal], shown.Select(e => Chinese(e.Data["reason"])));
    }

    [Fact]
    public async Task An_agents_refusal_stays_translatable_inside_a_new_record()
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        await using var agent = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        var refusal = CommandResult.Refused($"it is not signed by the portal");
        agent.Hub.On(nameof(IAgentClient.Execute), (AgentCommand _) => Task.FromResult(refusal));
        await agent.HelloAsync();
        var started = await portal.ActAsync(_cluster, OperationKind.Standby, new { node = "lb1", why = "connection refused" });
        await portal.EndedAsync(_cluster, started);

        var operation = await GetAsync<ClusterOperation>($"clusters/{_cluster}/operations/{started.Id}");
        Assert.Equal((refusal.Error, "签名不是门户的"), (operation.Error, Chinese(operation.Error!)));
        Assert.Equal("签名不是门户的", Chinese(operation.Steps[0].Detail));
        Assert.Equal("connection refused", Chinese(operation.Why));
    }

    [Fact]
    public async Task A_revisions_reason_is_translated_unless_a_user_typed_it()
    {
        var topology = Samples.Topology(_cluster);
        await portal.CreateAsync(topology);
        await using var agent = await PlayedAgent.StartAsync(portal, topology, "lb1", "lb1");
        await portal.EndedAsync(_cluster, await portal.ActAsync(_cluster, OperationKind.Maintenance, new { node = "lb1" }));
        await portal.EndedAsync(
            _cluster, await portal.ActAsync(_cluster, OperationKind.EndMaintenance, new { node = "lb1", why = "maintenance of lb1" }));

        var revisions = await GetAsync<List<RevisionInfo>>($"clusters/{_cluster}/revisions");
        Assert.Equal(["maintenance of lb1", "维护 lb1"], revisions.Take(2).Select(r => Chinese(r.Why)));
    }

    [Fact]
    public async Task A_problem_names_the_keys_of_its_detail_and_its_errors()
    {
        using var admin = portal.Admin();
        using var answer = await admin.PostAsync("/api/v1/clusters", PortalFixture.Json(Samples.Topology(_cluster) with { Paths = [] }));
        var problem = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
        Assert.Equal("topology.invalid", (string?)problem["keyedDetail"]!["key"]);
        Assert.Contains(problem["errors"]!.AsArray(), e => (string?)e!["keyedMessage"]!["key"] == "rule.no-path");
    }

    [Fact]
    public async Task Released_and_new_audit_entries_form_one_chain()
    {
        await AppendAsReleasedAsync(ReleasedRollback);
        await AppendRewordedAsync();
        await AppendAsReleasedAsync(ReleasedRollback);

        Assert.Null(await Audit.FirstBrokenAsync(CancellationToken.None));
        var entries = (await GetAsync<List<AuditEntry>>("audit")).FindAll(e => e.Cluster == _cluster);
        Assert.Equal([null, "audit.revision-one-change", null], entries.Select(e => e.KeyedDetail?.Key));
        Assert.Equal([ReleasedRollback, "版本 3，1 处更改：版本 2 已回滚：lb2 收不到 lb1 的心跳", ReleasedRollback], entries.Select(e => Chinese(e.Detail)));
    }

    [Theory]
    [InlineData(false, "replace(keyed, 'lb1', 'lb9')")]
    [InlineData(false, "replace(keyed, 'rollout.peer-lost', 'rollout.node-refused')")]
    [InlineData(false, "NULL")]
    [InlineData(false, "'damaged'")]
    [InlineData(true, """'{"detail":{"key":"check.connected"}}'""")]
    public async Task Verification_finds_a_changed_key_or_argument(bool released, string keyed)
    {
        await (released ? AppendAsReleasedAsync(ReleasedRollback) : AppendRewordedAsync());
        await using var db = await OpenAsync();
        var row = await db.Audit.AsNoTracking().SingleAsync(a => a.Cluster == _cluster);
        await SetAsync(keyed);
        try
        {
            Assert.Equal(row.Id, await Audit.FirstBrokenAsync(CancellationToken.None));
            Assert.Equal(row.Detail, (await GetAsync<List<AuditEntry>>("audit")).Single(e => e.Id == row.Id).Detail);
        }
        finally
        {
            await SetAsync(row.Keyed is null ? "NULL" : $"'{row.Keyed}'");
        }

        Assert.Null(await Audit.FirstBrokenAsync(CancellationToken.None));

        Task SetAsync(string value) => portal.SqlAsync(
            $"""
            ALTER TABLE audit_entries DISABLE TRIGGER USER;
            UPDATE audit_entries SET keyed = {value} WHERE id = {row.Id};
            ALTER TABLE audit_entries ENABLE TRIGGER USER;
            """);
    }

    private static string Chinese(string text)
    {
        var before = CultureInfo.CurrentUICulture;
        CultureInfo.CurrentUICulture = CultureInfo.GetCultureInfo("zh-Hans");
        try
        {
            return Phrasebook.Tell(text);
        }
        finally
        {
            CultureInfo.CurrentUICulture = before;
        }
    }

    private Task AppendRewordedAsync()
    {
        Sentence why = $"revision {2} rolled back: {(Sentence)$"heartbeats from {"lb1"} no longer reach {"lb2"}"}";
        return Audit.WriteAsync("portal", AuditAction.Rollback, _cluster, $"revision {3}, one change: {why}",
            "ok", CancellationToken.None);
    }

    /// <summary>With the columns and the hash of 0.1.0.</summary>
    private async Task AppendAsReleasedAsync(string detail)
    {
        await using var db = await OpenAsync();
        await using var transaction = await db.Database.BeginTransactionAsync();
        await db.Database.ExecuteSqlAsync($"SELECT pg_advisory_xact_lock({AuditLog.ChainLock})");
        var last = await db.Audit.OrderByDescending(a => a.Id).Select(a => a.Hash).FirstOrDefaultAsync() ?? "";
        var at = new DateTime(2026, 12, 1, 0, 0, 0, DateTimeKind.Utc);
        string[] parts = [last, at.ToString("O"), "portal", AuditAction.Rollback, _cluster, detail, "ok"];
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(parts.Select(p => $"{p.Length}:{p}")))));
        await db.Database.ExecuteSqlAsync(
            $"""
            INSERT INTO audit_entries (at, who, what, cluster, detail, result, previous_hash, hash)
            VALUES ({at}, 'portal', {AuditAction.Rollback}, {_cluster}, {detail}, 'ok', {last}, {hash})
            """);
        await transaction.CommitAsync();
    }

    private Task<PortalDb> OpenAsync() => portal.Services.GetRequiredService<IDbContextFactory<PortalDb>>().CreateDbContextAsync();

    private async Task<T> GetAsync<T>(string path)
    {
        using var admin = portal.Admin();
        return (await admin.GetFromJsonAsync<T>("/api/v1/" + path, JsonSerializerOptions.Web))!;
    }
}
