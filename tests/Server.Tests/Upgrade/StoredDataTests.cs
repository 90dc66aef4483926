using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>A database that the release wrote is migrated, opens whole and can be used further.</summary>
public abstract class StoredDataTests(UpgradedPortal portal)
{
    [Fact]
    public void Clusters_revisions_events_operations_history_users_and_audit_entries_are_the_same() =>
        Release.AssertNoneGone(Release.Lines(portal.Release.Json("answers.json")), Release.Lines(portal.Answers));

    [Theory]
    [InlineData("ada", Roles.Admin)]
    [InlineData("otto", Roles.Operator)]
    [InlineData("vera", Roles.Viewer)]
    public async Task Passwords_and_tokens_sign_in_with_their_roles(string user, string role)
    {
        using var browser = portal.With(token: null);
        using var signedIn = await browser.PostAsJsonAsync("/api/v1/sign-in", Credentials(user));
        signedIn.EnsureSuccessStatusCode();
        Assert.Equal(new PortalUser(user, role), await browser.GetFromJsonAsync<PortalUser>("/api/v1/me"));

        using var program = portal.With(portal.Release.Token(role));
        Assert.Equal(role, (await program.GetFromJsonAsync<PortalUser>("/api/v1/me"))!.Role);
    }

    [Fact]
    public async Task A_revoked_token_and_a_deleted_user_stay_out()
    {
        using var program = portal.With(portal.Release.Token("revoked"));
        Assert.Equal(HttpStatusCode.Unauthorized, (await program.GetAsync("/api/v1/me")).StatusCode);
        using var browser = portal.With(token: null);
        Assert.Equal(HttpStatusCode.Unauthorized, (await browser.PostAsJsonAsync("/api/v1/sign-in", Credentials("gone"))).StatusCode);
    }

    [Fact]
    public async Task Every_stored_cluster_can_still_be_changed()
    {
        var clusters = portal.Answers.Select(a => a.Key.Split('/')).Where(path => path is [.., not "web", "topology"]).ToList();
        Assert.NotEmpty(clusters);
        foreach (var path in clusters)
            await ChangeAsync(path[^2]);
    }

    [Fact]
    [Trait("Suite", "extended")]
    public Task An_enrolled_agent_connects_keeps_its_keys_and_can_verify_the_next_revision() => portal.AsAgentAsync(async hub =>
    {
        var state = portal.Release.Json("agent.json");
        var held = state["revision"].Deserialize(ContractJson.Default.RevisionEnvelope)!;
        var hello = new AgentHello(Release.Seventh.Version, "0", held.Number, held.Hash);
        var welcome = await hub.InvokeAsync<AgentWelcome>(nameof(IAgentHub.Hello), hello);
        Assert.Null(welcome.Revision);
        Assert.Equal(state["keyring"].Deserialize(ContractJson.Default.KeyRing)!.Keys, welcome.Keys.Keys);
        Assert.True(welcome.LastEventSequence > 0, "the agent would send its events again");

        await ChangeAsync("web");
        var next = (await hub.InvokeAsync<AgentWelcome>(nameof(IAgentHub.Hello), hello)).Revision!;
        Assert.Equal((held.Number + 1, held.Hash), (next.Number, next.PreviousHash));
        Assert.Equal(RevisionVerdict.Valid, RevisionSigning.Verify(next, (string)state["identity"]!["portalKey"]!));
    });

    [Fact]
    [Trait("Suite", "extended")]
    public async Task The_audit_chain_verifies_across_old_and_new_entries()
    {
        using var admin = portal.With(portal.Release.Token("admin"));
        (await admin.PostAsJsonAsync("/api/v1/tokens", new { name = "new", role = Roles.Viewer })).EnsureSuccessStatusCode();
        Assert.Contains("The audit log is intact.", await portal.RunAsync("verify-audit"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_availability_opens_and_counts_nothing_from_before_it_was_measured()
    {
        using var viewer = portal.With(portal.Release.Token("viewer"));
        var history = await viewer.GetFromJsonAsync<ClusterAvailability>("/api/v1/clusters/web/availability");
        if (Version.Parse(portal.Release.Version) >= Version.Parse(Release.Fourth.Version))
            Assert.NotEmpty(history!.Items);
        else
            Assert.Equal([new(0, 0, 0)], history!.Items.Select(item => item.Total).Distinct());
    }

    [Fact]
    [Trait("Suite", "extended")]
    public async Task The_other_commands_still_work()
    {
        var links = await portal.RunAsync("admin-link", "ada", "--urls", "https://portal.example");
        Assert.Contains("https://portal.example/sign-in?once=", links, StringComparison.Ordinal);
        var backup = Path.Combine(portal.Folder, "new.backup");
        await portal.RunAsync("backup", backup);
        Assert.StartsWith("PGDMP", await File.ReadAllTextAsync(backup), StringComparison.Ordinal);
    }

    private object Credentials(string name) =>
        new { name, password = (string)portal.Release.Json("credentials.json")["password"]! };

    /// <summary>With the ETag that the release gave out.</summary>
    private async Task ChangeAsync(string cluster)
    {
        var path = $"/api/v1/clusters/{cluster}";
        var answers = portal.Release.Json("answers.json");
        var topology = answers[path + "/topology"]!;
        topology["alerts"] = JsonSerializer.SerializeToNode(new { mail = (string[])["new@example.invalid"] });
        using var request = new HttpRequestMessage(HttpMethod.Put, path + "/topology") { Content = JsonContent.Create(topology) };
        request.Headers.Add("If-Match", answers[path].Deserialize<ClusterInfo>(JsonSerializerOptions.Web)!.ETag);
        using var admin = portal.With(portal.Release.Token("admin"));
        using var answer = await admin.SendAsync(request);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    [Trait("Suite", "extended")]
    public sealed class FirstRelease(FirstDatabase stored) : StoredDataTests(stored), IClassFixture<FirstDatabase>;

    public abstract class SinceSecond(UpgradedPortal stored) : StoredDataTests(stored)
    {
        private readonly UpgradedPortal _portal = stored;

        [Fact]
        public async Task A_limited_user_and_token_stay_limited()
        {
            using var browser = _portal.With(token: null);
            (await browser.PostAsJsonAsync("/api/v1/sign-in", Credentials("lim"))).EnsureSuccessStatusCode();
            using var program = _portal.With(_portal.Release.Token("limited"));
            foreach (var client in (HttpClient[])[browser, program])
            {
                Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("/api/v1/clusters/web")).StatusCode);
                Assert.False((await client.GetAsync("/api/v1/clusters/rare")).IsSuccessStatusCode);
            }
        }
    }

    [Trait("Suite", "extended")]
    public sealed class SecondRelease(SecondDatabase stored) : SinceSecond(stored), IClassFixture<SecondDatabase>;

    [Trait("Suite", "soak")]
    public sealed class ThirdRelease(ThirdDatabase stored) : SinceSecond(stored), IClassFixture<ThirdDatabase>;

    [Trait("Suite", "extended")]
    public sealed class FourthRelease(FourthDatabase stored) : SinceSecond(stored), IClassFixture<FourthDatabase>;

    [Trait("Suite", "extended")]
    public sealed class FifthRelease(FifthDatabase stored) : SinceSecond(stored), IClassFixture<FifthDatabase>;

    [Trait("Suite", "extended")]
    public sealed class SixthRelease(SixthDatabase stored) : SinceSecond(stored), IClassFixture<SixthDatabase>;

    public sealed class SeventhRelease(SeventhDatabase stored) : SinceSecond(stored), IClassFixture<SeventhDatabase>;
}
