using System.Text.Json;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Data.Migrations;
using ClusterPortal.Server.Tests.Alerting;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>The migration of rows that 0.2.0 or 0.3.0 has stored. Their cluster is not live, so nothing else changes them.</summary>
[Collection(PortalCollection.Name)]
public sealed class OldRowTests(PortalFixture portal) : IAsyncLifetime
{
    private readonly Guid _cluster = Guid.NewGuid();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() =>
        portal.SqlAsync($"DELETE FROM alerts WHERE cluster_id = '{_cluster}'; DELETE FROM operations WHERE cluster_id = '{_cluster}'");

    [Theory]
    [InlineData(ProblemCode.GroupDown, null, Notice.Critical)]
    [InlineData(ProblemCode.GroupBlocked, null, Notice.Critical)]
    [InlineData(ProblemCode.PathDown, null, Notice.Warning)]
    [InlineData(ProblemCode.NoQuorum, Notice.Critical, Notice.Critical)]
    public async Task An_alert_gets_the_severity_that_it_lacks(string kind, string? stored, string expected)
    {
        await StoreAsync(kind, "vip", ("severity", stored));

        var alert = Assert.Single(await MigrateAsync());

        Assert.Equal(("vip", expected), (alert.Subject, alert.Data["severity"]));
    }

    [Theory]
    [InlineData("forwarding 192.0.2.1 eth0")]
    [InlineData("duplicate-address 2001:db8::1 on eth0: 02:00:00:00:00:01 answers")]
    [InlineData("left-over mail: it is mounted")]
    [InlineData("replica-split r0 refuses its peer")]
    [InlineData("unordered-copy a, b of mail run without an order")]
    [InlineData("copy-adopted mail")]
    [InlineData("disk-low 3 MB are free")]
    [InlineData("sync")]
    public async Task A_warning_gets_the_key_of_todays_alert_and_so_stays_open(string warning)
    {
        var status = Pictures.Healthy(Samples.Topology("web"), "lb1").With("lb2", report => report with { Warnings = [warning] });
        var today = AlertConditions.Of(status, Pictures.Now, 45).Single(alert => alert.Data.ContainsKey("warning"));
        await StoreAsync(today.Kind, "lb2", ("subject", "lb2"), ("warning", warning));

        var migrated = Assert.Single(await MigrateAsync());

        Assert.Equal((today.Subject, today.Key), (migrated.Subject, migrated.Key));
        Assert.Equal(AlertRow.SubjectOf(today), await StoredSubjectAsync());
    }

    [Fact]
    public async Task An_alert_whose_item_has_one_of_its_own_does_not_fail_the_migration()
    {
        await StoreAsync(NodeWarning.Sync, "lb2", ("subject", "lb2"), ("warning", "sync eth0"));
        await StoreAsync(NodeWarning.Sync, "lb2/eth0", ("subject", "lb2"), ("warning", "sync eth0"), ("item", "eth0"));

        Assert.Equal([null, "eth0"], (await MigrateAsync()).Select(alert => alert.Item));
    }

    [Fact]
    public async Task An_alert_without_a_start_began_when_it_was_opened()
    {
        await StoreAsync(ProblemCode.GroupDown, "vip", ("message", "Group vip is down."));

        var alert = Assert.Single(await MigrateAsync());

        Assert.Equal(alert.OpenedAt, new ProblemNotices(new PlainWording()).Firing("web", alert).StartedAt);
    }

    [Theory]
    [InlineData("", 4, "vip")]
    [InlineData("\"inForce\":2,\"ran\":[\"old\"],", 2, "old")]
    public async Task An_unfinished_rollout_knows_its_way_back_and_what_ran(string stored, long inForce, string ran)
    {
        var context = $$"""{{{stored}}"revision":5,"peers":{},"quorate":[],"running":["vip"],"served":[],"watch":"00:00:05.5"}""";
        await using var insert = Source.Command(
            """
            INSERT INTO operations (id, cluster_id, kind, state, started_at, document, context, owner, owned_until)
            VALUES ($1, $1, 'apply', $2, now(), '{}', $3, $1, now() + interval '1 hour')
            """,
            _cluster, (int)OperationState.Running, context);
        await insert.ExecuteNonQueryAsync();

        await MigrateAsync();

        await using var select = Source.Command("SELECT context FROM operations WHERE id = $1", _cluster);
        var baseline = StoredJson.Read<StagedBaseline>((string)(await select.ExecuteScalarAsync())!);
        Assert.Equal((5, inForce, ran), (baseline.Revision, baseline.InForce, Assert.Single(baseline.Ran)));
    }

    private NpgsqlDataSource Source => portal.Services.GetRequiredService<NpgsqlDataSource>();

    private async Task StoreAsync(string kind, string subject, params (string Name, string? Value)[] data)
    {
        var json = JsonSerializer.Serialize(data.Where(one => one.Value is not null).ToDictionary(StringComparer.Ordinal));
        await using var command = Source.Command(
            "INSERT INTO alerts (cluster_id, kind, subject, opened_at, data) VALUES ($1, $2, $3, now(), $4)",
            _cluster, kind, subject, json);
        await command.ExecuteNonQueryAsync();
    }

    private async Task<string?> StoredSubjectAsync()
    {
        await using var command = Source.Command("SELECT subject FROM alerts WHERE cluster_id = $1", _cluster);
        return (string?)await command.ExecuteScalarAsync();
    }

    private async Task<IReadOnlyList<ClusterAlert>> MigrateAsync()
    {
        foreach (var step in new CompleteOldRows().UpOperations.Cast<SqlOperation>())
            await portal.SqlAsync(step.Sql);
        return (await portal.Services.GetRequiredService<AlertStore>().ReadAsync(_cluster, CancellationToken.None)).Open;
    }
}
