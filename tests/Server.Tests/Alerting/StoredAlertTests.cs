using System.Text.Json;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Data.Migrations;
using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>The migration of alerts that 0.2.0 or 0.3.0 has opened. Their cluster is not live, so nothing resolves them.</summary>
[Collection(PortalCollection.Name)]
public sealed class StoredAlertTests(PortalFixture portal) : IAsyncLifetime
{
    private readonly Guid _cluster = Guid.NewGuid();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => portal.SqlAsync($"DELETE FROM alerts WHERE cluster_id = '{_cluster}'");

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
        foreach (var step in new CompleteAlerts().UpOperations.Cast<SqlOperation>())
            await portal.SqlAsync(step.Sql);
        return (await portal.Services.GetRequiredService<AlertStore>().ReadAsync(_cluster, CancellationToken.None)).Open;
    }
}
