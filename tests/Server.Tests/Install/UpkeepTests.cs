using System.Net;
using System.Net.Sockets;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Install;
using ClusterPortal.Server.Tests.Alerting;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Install;

/// <summary>What happens to a portal with age.</summary>
[Trait("Suite", "extended")]
public sealed class UpkeepTests(PagingPortal paging) : IClassFixture<PagingPortal>
{
    private PortalFixture Portal => paging.Portal;

    [Theory]
    [InlineData(90, 15, 0, false)]
    [InlineData(90, 13, 30, true)]
    [InlineData(90, 13, 40, false)]
    [InlineData(90, 13, null, false)]
    [InlineData(90, -1, 1, true)]
    [InlineData(14, 1, 0, false)]
    public void Only_a_lasting_token_that_is_in_use_warns(int lifeDays, int daysLeft, int? unusedDays, bool warns)
    {
        var (now, end) = (Pictures.Now, Pictures.Now.AddDays(daysLeft));
        var used = unusedDays is { } days ? now.AddDays(-days) : (DateTimeOffset?)null;
        Assert.Equal(warns, EndingTokens.IsEnding(new(Guid.NewGuid(), "ci", Roles.Viewer, end.AddDays(-lifeDays), end, used, ""), now));
    }

    [Fact]
    [Trait("Retry", "allowed")]
    public async Task An_ending_token_is_told_to_its_user_and_the_recipients_and_fails_no_script()
    {
        await using var receiver = await Receiver.StartAsync();
        var topology = Samples.Topology(Samples.Name()) with { VirtualServices = [], Alerts = new() { Webhooks = [receiver.Url] } };
        await Portal.CreateAsync(topology);
        await using var agent = await TestAgent.ConnectAsync(Portal, topology.Name, "lb1");
        await agent.HelloAsync();
        await using var cluster = new PlayedStatus(Portal, Pictures.Healthy(topology, "lb1").With("lb1", report => report.Serving()));
        using var user = User(Portal.Address.ToString(), await Portal.TokenAsync(Roles.Viewer));
        using var other = User(Portal.Address.ToString(), await Portal.TokenAsync(Roles.Operator));
        user.Variables["CLUSTERPORTAL_CLUSTER"] = other.Variables["CLUSTERPORTAL_CLUSTER"] = topology.Name;
        await user.OkAsync("status", "--check");

        await Portal.SqlAsync("UPDATE api_tokens SET created_at = now() - interval '88 days', expires_at = now() + interval '2 days' "
            + "WHERE role = 'viewer'");
        await LookAsync();
        await Portal.UntilAsync(topology.Name, status => status.Upkeep is not null);
        Assert.Matches(@"API token test-\w+ is in use, but valid only until", await user.OkAsync("status", "--check"));
        Assert.Matches("^CLUSTER WARNING: .*The token of this check expires", (await user.RunAsync(1, ["status", "--nagios"])).Out);
        await other.OkAsync("status", "--nagios");
        await receiver.ToldAsync("[warning] API token test-");

        await Portal.SqlAsync("DELETE FROM api_tokens WHERE role = 'viewer'");
        await LookAsync();
        await receiver.ToldAsync("[resolved] API token test-");
    }

    [Fact]
    public async Task A_check_of_a_portal_that_hangs_ends_before_its_caller_gives_up()
    {
        using var hung = new TcpListener(IPAddress.Loopback, 0);
        hung.Start();
        using var user = User($"http://{hung.LocalEndpoint}", await Portal.TokenAsync(Roles.Operator));

        Assert.StartsWith("CLUSTER UNKNOWN: The portal did not answer within 8 s.", (await user.RunAsync(3, ["status", "--nagios"])).Out,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_portals_own_events_expire_too()
    {
        var name = Samples.Name();
        await Portal.CreateAsync(Samples.Topology(name));
        await Portal.SqlAsync($"""
            INSERT INTO events (cluster_id, node, "order", at, kind, severity, data)
            SELECT id, 'portal', 1, now() - interval '100 days', 'operator-action', 1, jsonb_build_object()
            FROM clusters WHERE name = '{name}'
            """);

        var events = Portal.Services.GetRequiredService<EventStore>();
        Assert.Equal(1, await events.ForgetAsync(DateTimeOffset.UtcNow.AddDays(-90), limit: 10, CancellationToken.None));
    }

    private static CliUser User(string url, string token)
    {
        var user = new CliUser();
        user.Variables["CLUSTERPORTAL_URL"] = url;
        user.Variables["CLUSTERPORTAL_TOKEN"] = token;
        return user;
    }

    private Task LookAsync() => Portal.Services.GetRequiredService<UpkeepWatch>().LookAsync(CancellationToken.None);
}
