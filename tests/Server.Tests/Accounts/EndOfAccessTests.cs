using System.Net;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Security.Cryptography;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Server.Tests.Accounts;

/// <summary>Access ends when it should, and only then.</summary>
[Collection(PortalCollection.Name)]
public sealed class EndOfAccessTests(PortalFixture portal)
{
    private readonly string _name = Samples.Name();

    [Fact]
    [Trait("Suite", "extended")]
    public async Task Guessing_from_one_address_locks_nobody_out_at_another_and_never_blocks_a_good_link()
    {
        await portal.SaveUserAsync(_name, Roles.Viewer, Browser.Password);
        using var guesser = new Browser(portal.Address, from: "127.0.0.2");
        await Wait.UntilAsync(
            async () => await guesser.SignInAsync(_name, "wrong") == HttpStatusCode.TooManyRequests, "guessing stops");
        for (var i = 0; i < 11; i++)
            Assert.Contains("error=once", await guesser.UseLinkAsync("once=wrong"), StringComparison.Ordinal);

        using var owner = new Browser(portal.Address, from: "127.0.0.3");
        Assert.Equal(HttpStatusCode.NoContent, await owner.SignInAsync(_name));
        using var admin = portal.Admin();
        Assert.Equal("/", await guesser.UseLinkAsync(await admin.LinkAsync(_name, Roles.Viewer)));
        var audit = await admin.AuditAsync();
        Assert.Contains(audit, e => e.Who == _name && e is { Result: "refused", Address: "127.0.0.2" });
        Assert.Contains(audit, e => e.Who == _name && e is { Result: "ok", Address: "127.0.0.3" });
    }

    [Fact]
    public void An_IPv6_network_counts_as_one_address()
    {
        Assert.Equal(Callers.PlaceOf("2001:db8::1"), Callers.PlaceOf("2001:db8::ffff:2"));
        Assert.NotEqual(Callers.PlaceOf("2001:db8::1"), Callers.PlaceOf("2001:db8:0:1::1"), StringComparer.Ordinal);
    }

    [Fact]
    public async Task Deleting_a_user_voids_the_links_for_them_and_by_them()
    {
        await portal.SaveUserAsync(_name + "-stays", Roles.Admin, Browser.Password);
        using var user = await portal.NewUserAsync(_name + "_a", Roles.Admin);
        using var admin = portal.Admin();
        string[] links =
            [await admin.LinkAsync(_name.ToUpperInvariant() + "_A", Roles.Admin),
                await user.Http.LinkAsync(_name + "-friend", Roles.Admin)];
        var unrelated = await admin.LinkAsync(_name + "-a", Roles.Viewer);
        (await PortalFixture.DeleteAsync(admin, $"/api/v1/users/{_name}_a")).EnsureSuccessStatusCode();

        Assert.Equal(HttpStatusCode.Unauthorized, await user.StatusAsync("api/v1/me"));
        foreach (var link in links)
            Assert.Contains("error=once", await user.UseLinkAsync(link), StringComparison.Ordinal);
        Assert.Equal("/", await user.UseLinkAsync(unrelated));
    }

    [Fact]
    public async Task Sign_out_ends_a_copied_cookie_with_its_streams_and_pages_on_every_replica_and_no_other_session()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        await using var second = await PortalFixture.BesideAsync(portal);
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var user = await portal.NewUserAsync(_name, Roles.Viewer, [_name]);
        using var elsewhere = new Browser(portal.Address, from: "127.0.0.4");
        await elsewhere.SignInAsync(_name);
        using var here = user.Copy(portal.Address);
        using var there = user.Copy(second.Address);
        await using var stream = await there.Http.GetStreamAsync($"api/v1/clusters/{_name}/watch");
        using var page = new ClientWebSocket { Options = { Cookies = there.Cookies } };
        await page.ConnectAsync(new Uri($"ws://{second.Address.Authority}/_blazor"), deadline.Token);
        await page.SendAsync(
            "{\"protocol\":\"blazorpack\",\"version\":1}\u001e"u8.ToArray(), WebSocketMessageType.Binary, true, deadline.Token);

        Assert.Equal("/sign-in", await user.SubmitAsync("help", "account/sign-out", "unused", ""));
        Assert.DoesNotContain(user.Cookies.GetAllCookies(), cookie => cookie.Name == "clusterportal");
        Assert.Equal(HttpStatusCode.Unauthorized, await here.StatusAsync("api/v1/me"));
        await Assert.ThrowsAnyAsync<IOException>(() => stream.CopyToAsync(Stream.Null, deadline.Token));
        Assert.Equal(HttpStatusCode.Unauthorized, await there.StatusAsync("api/v1/me"));
        await Assert.ThrowsAsync<WebSocketException>(async () =>
        {
            while (true)
                await page.ReceiveAsync(new byte[1024], deadline.Token);
        });

        using var other = elsewhere.Copy(portal.Address);
        Assert.Equal(HttpStatusCode.OK, await other.StatusAsync("api/v1/me"));
        (await elsewhere.Http.PostAsync("api/v1/sign-out", content: null)).EnsureSuccessStatusCode();
        Assert.Equal(HttpStatusCode.Unauthorized, await other.StatusAsync("api/v1/me"));
    }

    [Fact]
    public async Task A_revoked_agent_learns_that_it_is_refused_and_the_audit_log_says_what_it_keeps()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var enrolled = await TestAgent.EnrolAsync(portal, await TestAgent.TokenAsync(portal, _name, "lb1"), "lb1", key);
        var address = PortalAddress.Parse(portal.Address.ToString());
        var signIn = new PortalSignIn(address, (await enrolled.Content.ReadFromJsonAsync<EnrollResponse>())!.AgentId, key);
        using var admin = portal.Admin();
        (await admin.DeleteAsync($"/api/v1/clusters/{_name}/agents/lb1")).EnsureSuccessStatusCode();

        await using var hub = PortalConnection.Create(address, signIn.TokenAsync, NullLoggerFactory.Instance);
        Assert.Equal(HttpStatusCode.Unauthorized, (await Assert.ThrowsAsync<HttpRequestException>(() => hub.StartAsync())).StatusCode);
        var entry = Assert.Single(await admin.AuditAsync(), e => e.Cluster == _name && e.What == AuditAction.RevokeAgent);
        Assert.Contains("keeps the heartbeat keys", entry.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_starting_portal_revokes_only_its_own_bootstrap_token()
    {
        var folder = Directory.CreateTempSubdirectory("cp");
        var file = Path.Combine(folder.FullName, "token");
        var bootstrap = new Bootstrap(portal.Services.GetRequiredService<AccessStore>(),
            new ConfigurationBuilder().AddCommandLine(["--Bootstrap:TokenFile", file]).Build());
        var tokens = new List<string>();
        for (var start = 0; start < 3; start++)
        {
            await bootstrap.WriteTokenAsync(CancellationToken.None);
            tokens.Add((await File.ReadAllTextAsync(file)).Trim());
            if (start == 1)
                File.Delete(file);
        }

        folder.Delete(recursive: true);
        using var admin = portal.Admin();
        var left = (await admin.GetFromJsonAsync<List<TokenInfo>>("/api/v1/tokens"))!.ConvertAll(t => t.Id.ToString("N"));
        Assert.Equal([false, false, true], tokens.Select(token => left.Contains(token.Split('_')[1], StringComparer.Ordinal)));
        Assert.Contains(admin.DefaultRequestHeaders.Authorization!.Parameter!.Split('_')[1], left, StringComparer.Ordinal);
    }
}
