using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using ClusterPortal.Client.Model;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Api;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Accounts;

/// <summary>
/// Whoever is limited to a cluster learns nothing of another. The role matrix in <see cref="AccessTests"/> covers each route.
/// </summary>
[Collection(PortalCollection.Name)]
public sealed class ClusterLimitTests(PortalFixture portal) : IAsyncLifetime
{
    private readonly string _own = Samples.Name();
    private readonly string _other = Samples.Name();

    public async Task InitializeAsync()
    {
        foreach (var cluster in (string[])[_own, _other])
        {
            await portal.CreateAsync(Samples.Topology(cluster));
            await TestAgent.TokenAsync(portal, cluster, "lb1");
        }
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task Lists_and_pages_show_only_the_own_cluster()
    {
        using var user = await portal.NewUserAsync(_own, Roles.Admin, [_own]);
        await Wait.UntilAsync(() => Task.FromResult(portal.Live.Overview.Any(s => s.Cluster.Name == _other)), "both are listed");
        foreach (var path in (string[])["api/v1/clusters", "api/v1/audit", "api/v1/enrollment-tokens", "", "audit", "access"])
        {
            var text = await user.Http.GetStringAsync(path);
            Assert.Contains(_own, text, StringComparison.Ordinal);
            Assert.DoesNotContain(_other, text, StringComparison.Ordinal);
        }

        Assert.All(await user.Http.AuditAsync(), entry => Assert.Equal(_own, entry.Cluster));
        Assert.Contains(">lb1<", await user.Http.GetStringAsync($"clusters/{_own}/nodes"), StringComparison.Ordinal);
        Assert.DoesNotContain(">lb1<", await user.Http.GetStringAsync($"clusters/{_other}/nodes"), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, await user.StatusAsync("metrics"));
        Assert.Equal(HttpStatusCode.OK, await user.StatusAsync("swagger/index.html"));
    }

    [Fact]
    public async Task The_live_hub_shows_only_the_own_cluster()
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var token = (await portal.LimitedTokenAsync(Roles.Viewer, _own, _own + "-later")).Secret;
        await using var hub = new HubConnectionBuilder()
            .WithUrl(new Uri(portal.Address, LiveHub.Path), o => o.AccessTokenProvider = () => Task.FromResult<string?>(token)).Build();
        await hub.StartAsync(deadline.Token);
        Assert.Equal(_own, (await hub.StreamAsync<ClusterStatus>(nameof(LiveHub.Cluster), _own).FirstAsync(deadline.Token)).Cluster.Name);
        await Assert.ThrowsAsync<HubException>(async () =>
            await hub.StreamAsync<ClusterStatus>(nameof(LiveHub.Cluster), _other).FirstAsync(deadline.Token));

        var overview = await hub.StreamAsChannelAsync<ClusterSummary[]>(nameof(LiveHub.Overview), deadline.Token);
        Assert.All(await overview.ReadAsync(deadline.Token), summary => Assert.Equal(_own, summary.Cluster.Name));
        await portal.CreateAsync(Samples.Topology(_own + "-later"));
        var later = await overview.ReadAllAsync().FirstAsync(all => all.Length > 1, deadline.Token);
        Assert.Equal([_own, _own + "-later"], later.Select(s => s.Cluster.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_dashboard_acts_with_the_role_in_each_cluster()
    {
        var viewed = Samples.Name();
        await portal.CreateAsync(Samples.Topology(viewed));
        await using var scope = portal.Services.CreateAsyncScope();
        var user =
            new ClaimsIdentity(Actor.ClaimsOf(Guid.NewGuid(), _own, new(Roles.Admin, [_own], [new(Roles.Viewer, [viewed])])), "test");
        ((IHostEnvironmentAuthenticationStateProvider)scope.ServiceProvider.GetRequiredService<AuthenticationStateProvider>())
            .SetAuthenticationState(Task.FromResult(new AuthenticationState(new(user))));
        var pages = scope.ServiceProvider.GetRequiredService<IPortal>();

        Assert.NotEmpty(await pages.Revisions(viewed));
        Assert.Empty(await pages.Revisions(_other));
        Assert.Null(pages.WatchCluster(_other));
        Assert.Empty((await pages.Topology(_other)).ETag);
        Assert.Empty(await pages.Tokens());
        Assert.DoesNotContain(await pages.Audit(1_000), entry => entry.Cluster != _own);
        Assert.Equal(Codes.Forbidden, (await pages.Export(_other, "json")).Error?.Code);
        Assert.Equal(Codes.Forbidden, (await pages.CreateToken("wider", new(Roles.Admin), 1)).Error?.Code);
        Assert.Equal(Codes.Forbidden, (await pages.Delete(viewed, (await pages.Topology(viewed)).ETag)).Error?.Code);
        Assert.True((await pages.Delete(_own, (await pages.Topology(_own)).ETag)).Ok);
        using var admin = portal.Admin();
        Assert.Contains(
            await admin.AuditAsync(), e => e.Who == _own && e.Cluster == viewed && e is { Detail: "Delete", Result: "refused" });
    }

    [Fact]
    public async Task A_limited_admin_reaches_no_other_cluster_through_a_body_an_id_or_a_repeated_request()
    {
        var token = await portal.LimitedTokenAsync(Roles.Admin, _own);
        using var limited = portal.With(token.Secret);
        using var namesake = portal.With((await portal.LimitedTokenAsync(Roles.Admin, _other)).Secret);
        async Task<HttpStatusCode> EnrolAsync(HttpClient client, string cluster, string kind = "agent") =>
            (await client.PostAsJsonAsync("/api/v1/enrollment-tokens", new { cluster, kind })).StatusCode;

        Assert.Equal(HttpStatusCode.Created, await EnrolAsync(limited, _own));
        Assert.Equal(HttpStatusCode.Forbidden, await EnrolAsync(limited, _own, "adopt"));
        await using var agent = await TestAgent.ConnectAsync(portal, _other, "lb1"); // it reports no key, so the rotation waits
        var rotation = await portal.ActAsync(_other, OperationKind.RotateKeys, new { });
        using var cancel = await limited.PostAsync($"/api/v1/clusters/{_own}/operations/{rotation.Id}/cancel", content: null);
        Assert.Equal(HttpStatusCode.NotFound, cancel.StatusCode);
        (await namesake.PostAsync($"/api/v1/clusters/{_other}/operations/{rotation.Id}/cancel", content: null)).EnsureSuccessStatusCode();
        foreach (var client in (HttpClient[])[namesake, limited])
            client.DefaultRequestHeaders.Add("Idempotency-Key", _own);
        Assert.Equal(HttpStatusCode.Created, await EnrolAsync(namesake, _other));
        Assert.Equal(HttpStatusCode.Forbidden, await EnrolAsync(limited, _other));

        using var admin = portal.Admin();
        var entries = (await admin.AuditAsync()).FindAll(e => e.TokenId == token.Token.Id);
        Assert.Equal(["refused", "refused", "ok"], entries.Select(e => e.Result));
        Assert.All(entries, e => Assert.Equal("127.0.0.1", e.Address));
        Assert.Equal("POST /api/v1/enrollment-tokens", entries[0].Detail);
        Assert.Null(await portal.Services.GetRequiredService<AuditLog>().FirstBrokenAsync(CancellationToken.None));
    }

    [Fact]
    public async Task A_limit_is_lifted_only_on_request()
    {
        using var admin = portal.Admin();
        using var user = new Browser(portal.Address);
        await user.UseLinkAsync(await admin.LinkAsync(_own, Roles.Operator, [_own]));
        Assert.Equal([_own], (await user.Http.GetFromJsonAsync<PortalUser>("api/v1/me"))!.Clusters);
        using var other = new Browser(portal.Address);
        var narrower = await admin.LinkAsync(_own, Roles.Viewer, [_own]);
        Assert.Contains("error=once", await other.UseLinkAsync(narrower), StringComparison.Ordinal);
        await portal.SaveUserAsync(_own, Roles.Viewer);
        Assert.Equal([_own], (await admin.GetFromJsonAsync<UserInfo>($"/api/v1/users/{_own}"))!.Clusters);
        foreach (var clusters in (string?[][])[[], [""], ["*", _own], ["a b"]])
        {
            using var refused = await admin.PostAsJsonAsync("/api/v1/tokens", new { name = "x", role = Roles.Viewer, clusters });
            Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        }
    }

    [Fact]
    [Trait("Suite", "extended")]
    public async Task The_command_line_limits_users_and_tokens()
    {
        using var cli = new CliUser();
        cli.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        cli.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        var file = cli.PathOf("token");
        await cli.FailsAsync(2, "--clusters", "create", "token", "ci", "--cluster", _own, "--secret-file", file);
        await cli.OkAsync("create", "token", "ci", "--clusters", _own, "--secret-file", file);
        using var limited = portal.With((await File.ReadAllTextAsync(file)).Trim());
        Assert.Equal([_own], (await limited.GetFromJsonAsync<PortalUser>("/api/v1/me"))!.Clusters);

        var password = cli.Write("password", Browser.Password + "\n");
        Assert.Contains($"operator in {_own}.",
            await cli.OkAsync("create", "user", _own, "--role", "operator", "--clusters", _own, "--password-file", password),
                StringComparison.Ordinal);
        Assert.Contains("operator in all clusters", await cli.OkAsync("create", "user", _own, "--update", "--clusters", "*"),
            StringComparison.Ordinal);
        using var user = new Browser(portal.Address, from: "127.0.0.5");
        Assert.Equal(HttpStatusCode.NoContent, await user.SignInAsync(_own));
        await cli.OkAsync("delete", "user", _own);
        Assert.Equal(HttpStatusCode.Unauthorized, await user.StatusAsync("api/v1/me"));
    }
}
