using System.Text.Json;
using ClusterPortal.Client.Model;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Accounts;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Operations;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests.Mail;

/// <summary>The mail server that is entered in the dashboard. Each test begins with a saved one.</summary>
[Collection(PortalCollection.Name)]
public sealed class MailServerTests(PortalFixture portal) : IAsyncLifetime
{
    private const string Password = "geheim";

    private MailForm _saved = new();

    private DashboardUser User { get; set; } = null!;

    private IPortal Admin => User.Pages;

    public async Task InitializeAsync()
    {
        User = new(portal, Roles.Admin);
        var form = await ReadAsync() with { Host = Loopback.Next().ToString(), From = "portal@example.net", User = "portal" };
        Assert.Null((await Admin.SaveMailServer(form, Password)).Error);
        _saved = await ReadAsync();
    }

    public async Task DisposeAsync()
    {
        await Admin.RemoveMailServer((await ReadAsync()).Version);
        await User.DisposeAsync();
    }

    [Fact]
    public async Task The_password_is_sealed_and_never_returned_and_changes_are_audited()
    {
        Assert.True(_saved.HasPassword);
        Assert.Equal(1, await portal.SqlAsync("UPDATE mail_server SET version = version WHERE sealed LIKE 'sealed-text:%'"));
        Assert.True((await Admin.RemoveMailServer(_saved.Version)).Ok);

        var audit = (await Admin.Audit(100)).Where(entry => entry.Who == User.Name).ToList();
        Assert.Equal([AuditAction.RemoveMailServer, AuditAction.ChangeMailServer], audit.Select(entry => entry.What));
        Assert.Contains(_saved.Host, audit[1].Detail, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, JsonSerializer.Serialize(new { _saved, audit }), StringComparison.Ordinal);
        Assert.Equal(MailServer.None, await StoredAsync(portal));
    }

    [Fact]
    public async Task The_saved_password_goes_only_where_it_went_before()
    {
        MailForm[] others =
        [
            _saved with { Host = Loopback.Next().ToString() }, _saved with { Port = "2526" },
            _saved with { Security = "none" }, _saved with { User = "other" },
        ];
        foreach (var other in others)
        {
            Assert.Equal(["/password"], Fields(await Admin.SaveMailServer(other, "")));
            Assert.Equal(["/password"], Fields(await Admin.TestMailServer(other, "", "ops@example.net")));
        }

        await Admin.SaveMailServer(_saved with { From = "new@example.net" }, "");
        Assert.True(await StoredAsync(portal) is { From: "new@example.net", Password: Password });
        await Admin.SaveMailServer(await ReadAsync() with { User = "" }, "");
        Assert.Empty((await StoredAsync(portal)).Password);
    }

    [Fact]
    public async Task Bad_input_and_an_old_version_change_nothing()
    {
        var bad = _saved with { Host = "mail:25", Port = "smtp", Security = "ssl", From = "portal", User = "a\0" };
        Assert.Equal(["/host", "/port", "/security", "/from", "/user", "/password"], Fields(await Admin.SaveMailServer(bad, "a\r\nb")));
        Assert.Equal(["/to"], Fields(await Admin.TestMailServer(_saved, "", "a@example.net, b@example.net")));
        Assert.Equal(Codes.PreconditionFailed, (await Admin.SaveMailServer(_saved with { Version = _saved.Version - 1 }, "x")).Error?.Code);
        Assert.Equal(_saved, await ReadAsync());
    }

    [Theory]
    [InlineData(Roles.Operator, null)]
    [InlineData(Roles.Admin, "one")]
    public async Task Only_an_admin_of_all_clusters_has_access(string role, string? cluster)
    {
        await using var user = new DashboardUser(portal, role, cluster is null ? null : [cluster]);
        Assert.True((await user.Pages.HasMailServer()).Value);
        Assert.Equal(Codes.Forbidden, (await user.Pages.ReadMailServer()).Error?.Code);
        Assert.Equal(Codes.Forbidden, (await user.Pages.SaveMailServer(_saved, "x")).Error?.Code);
        Assert.Equal(Codes.Forbidden, (await user.Pages.RemoveMailServer(_saved.Version)).Error?.Code);
        Assert.Equal(Codes.Forbidden, (await user.Pages.TestMailServer(_saved, "", "ops@example.net")).Error?.Code);
    }

    [FoundFact(Exim.Path)]
    public async Task A_second_portal_sends_through_the_server_that_was_tested_and_saved()
    {
        await using var exim = new Exim();
        await using var second = await SecondPortal.BesideAsync(portal);
        await exim.StartedAsync();
        var form = _saved with { Host = exim.Address.ToString(), Port = $"{Exim.StartTls}" };

        Assert.Contains("535", (await Admin.TestMailServer(form, "falsch", "test@example.net")).Value!.Error, StringComparison.Ordinal);
        Assert.True((await Admin.TestMailServer(form, Password, "test@example.net")).Value!.Delivered);
        Assert.Contains(await Admin.Audit(10), entry => entry.What == AuditAction.TestMailServer);
        Assert.Equal(_saved, await ReadAsync());

        await Admin.SaveMailServer(form, Password);
        await SendAlertAsync(second.Portal);
        Assert.Contains("lb1 is dead", exim.Queue(), StringComparison.Ordinal);
    }

    [FoundFact(Exim.Path)]
    public async Task The_settings_win()
    {
        await using var exim = new Exim();
        await using var second = new SecondPortal(await Proxy.SecondPortal.StartAsync(portal, ("Mail:Server", exim.Address.ToString()),
            ("Mail:Port", $"{Exim.StartTls}"), ("Mail:From", "file@example.net"), ("Mail:User", "portal"), ("Mail:Password", Password)));
        await using var admin = new DashboardUser(second.Portal, Roles.Admin);
        await exim.StartedAsync();

        Assert.True((await admin.Pages.ReadMailServer()).Value is { IsFromSettings: true, From: "file@example.net" });
        Assert.Equal(Codes.Conflict, (await admin.Pages.SaveMailServer(_saved, "x")).Error?.Code);
        Assert.True((await admin.Pages.TestMailServer(_saved, "", "test@example.net")).Value!.Delivered);
        await SendAlertAsync(second.Portal);
        Assert.Contains("lb1 is dead", exim.Queue(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Suite", "extended")]
    public async Task It_survives_a_new_key_and_a_restore()
    {
        portal.Services.GetRequiredService<IKeyManager>().CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90));
        using var files = new CliUser();
        await portal.SqlAsync($"CREATE DATABASE {User.Name}");
        var copy = new NpgsqlConnectionStringBuilder(portal.ConnectionString) { Database = User.Name }.ConnectionString;
        Assert.Equal(0, await DatabaseDump.WriteAsync(portal.ConnectionString, files.PathOf("backup"), default));
        Assert.Equal(0, await DatabaseDump.ReadAsync(copy, files.PathOf("backup"), default));

        await using var restored = new SecondPortal(await PortalFixture.OverAsync(portal, copy));
        Assert.Equal(Password, (await StoredAsync(restored.Portal)).Password);
    }

    private static IEnumerable<string> Fields<T>(Answer<T> answer) => (answer.Error?.Problems ?? []).Select(problem => problem.Pointer);

    private static Task SendAlertAsync(PortalFixture from) => from.Services.GetRequiredService<Alerts.MailSender>()
        .SendAsync("ops@example.net", new("web", Pictures.Now, ["lb1 is dead"]), default);

    private static async Task<MailServer> StoredAsync(PortalFixture at) =>
        (await at.Services.GetRequiredService<MailServerStore>().ReadAsync(default)).Server;

    private async Task<MailForm> ReadAsync() => (await Admin.ReadMailServer()).Value!;
}
