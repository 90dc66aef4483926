using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using ClusterPortal.Server.Access;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace ClusterPortal.Server.Tests.Accounts;

/// <summary>Against a real provider. Each sign-in starts on one replica and ends on the other.</summary>
[Trait("Suite", "extended")]
public sealed class SingleSignOnTests(IdentityProvider provider) : IClassFixture<IdentityProvider>
{
    [Fact]
    public async Task Groups_give_roles_in_their_clusters()
    {
        await provider.First.CreateAsync(Samples.Topology("web"));
        await provider.First.CreateAsync(Samples.Topology("db"));
        using var browser = NewBrowser();
        Assert.Contains("Sign in with Example ID", await browser.Http.GetStringAsync("sign-in"), StringComparison.Ordinal);
        Assert.Equal("/ha/audit", await SignInAsync(browser, "1", "li", "staff", "web team", "unrelated"));

        var me = await MeAsync(browser);
        Assert.Equal(("sso:li", Roles.Admin), (me.Name, me.Role));
        Assert.Equal(["shop", "web"], me.Clusters);
        Assert.Equal([new Grant(Roles.Viewer)], me.OtherRoles);
        Assert.Equal(HttpStatusCode.OK, await browser.StatusAsync("api/v1/clusters/db/status"));
        Assert.Equal(HttpStatusCode.Forbidden, await browser.StatusAsync("api/v1/users"));
        async Task<HttpStatusCode> RotateAsync(string cluster) =>
            (await browser.Http.PostAsJsonAsync($"api/v1/clusters/{cluster}/actions/rotate-keys", new { })).StatusCode;
        Assert.Equal(HttpStatusCode.Forbidden, await RotateAsync("db"));
        Assert.Equal(HttpStatusCode.Accepted, await RotateAsync("web"));
    }

    [Fact]
    public async Task The_log_says_when_the_provider_sends_a_pointer_instead_of_groups()
    {
        using var log = new LogLines();
        log.Follow(provider.First);
        using var browser = NewBrowser();
        var account = new { _claim_names = new { teams = "src1" }, _claim_sources = new { src1 = new { endpoint = provider.Issuer } } };
        using var back = await browser.Http.GetAsync(await provider.AuthorizeWithAsync(browser, "overage", account));
        Assert.Equal("/ha/sign-in?error=sso-no-role", back.Headers.Location?.ToString());
        Assert.Contains(log.All, line => line.Contains("a pointer instead of their groups", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_name_takes_over_neither_a_local_account_nor_that_of_another_subject()
    {
        await provider.First.SaveUserAsync("ada", Roles.Admin, Browser.Password);
        using var first = NewBrowser();
        using var second = NewBrowser();
        await SignInAsync(first, "2", "ada", "staff");
        await SignInAsync(second, "3", "ADA", "web team");
        Assert.Equal(new PortalUser("sso:ada", Roles.Viewer), await MeAsync(first));
        Assert.StartsWith("sso:ADA:", (await MeAsync(second)).Name, StringComparison.Ordinal);

        using var admin = provider.First.Admin();
        Assert.Equal(Roles.Admin, (await admin.GetFromJsonAsync<UserInfo>("/api/v1/users/ada"))!.Role);
        Assert.Equal(
            HttpStatusCode.BadRequest, (await admin.PostAsJsonAsync("/api/v1/sign-in-links", new { name = "sso:ada" })).StatusCode);
        (await PortalFixture.DeleteAsync(admin, "/api/v1/users/sso:ada")).EnsureSuccessStatusCode();
        Assert.Equal(HttpStatusCode.Unauthorized, await first.StatusAsync("api/v1/me"));
    }

    [Fact]
    public async Task Other_groups_at_the_next_sign_in_end_the_older_sessions()
    {
        using var first = NewBrowser();
        using var second = NewBrowser();
        using var third = NewBrowser();
        await SignInAsync(first, "4", "kim", "web team");
        await SignInAsync(second, "4", "renamed", "staff");
        Assert.Equal(new PortalUser("sso:kim", Roles.Viewer), await MeAsync(second));
        await SignedOutAsync(first);
        Assert.Equal("/ha/sign-in?error=sso-no-role", await SignInAsync(third, "4", "kim", "unrelated"));
        await SignedOutAsync(second);
        await SignedOutAsync(third);
    }

    [Fact]
    public async Task A_session_ends_after_the_configured_hours_however_much_it_is_used()
    {
        using var browser = NewBrowser();
        await SignInAsync(browser, "5", "max", "staff");
        var services = provider.First.Services;
        var ticket = services.GetRequiredService<IOptionsMonitor<CookieAuthenticationOptions>>().Get(Sessions.SchemeName)
            .TicketDataFormat.Unprotect(browser.Cookies.GetAllCookies().Single(c => c.Name == "clusterportal").Value)!;
        Assert.False(ticket.Properties.AllowRefresh);
        Assert.True(await IsValidAsync(ticket.Principal, hoursLater: 1));
        Assert.False(await IsValidAsync(ticket.Principal, hoursLater: 2));

        async Task<bool> IsValidAsync(ClaimsPrincipal user, int hoursLater) =>
            await Sessions.FindAsync(
                user, services.GetRequiredService<AccessCache>(), new Later(hoursLater), CancellationToken.None) is not null;
    }

    [Fact]
    public async Task The_way_back_works_once_and_only_in_the_browser_that_started()
    {
        using var browser = NewBrowser();
        using var stranger = NewBrowser();
        var back = await provider.AuthorizeAsync(browser, "6", "eve", "staff");
        using var copy = browser.Copy(browser.Http.BaseAddress!);
        Assert.Equal("/ha/sign-in?error=sso", await ReturnAsync(stranger, back));
        Assert.Equal("/ha/audit", await ReturnAsync(browser, back));
        Assert.Equal("/ha/sign-in?error=sso", await ReturnAsync(copy, back));
        await SignedOutAsync(stranger);
        await SignedOutAsync(copy);
    }

    [Theory]
    [InlineData("Roles:0:Cluster=web", "Oidc:Roles:0:Cluster is unknown")]
    [InlineData("Roles:0:Clusters=", "Oidc:Roles:0 is wrong")]
    [InlineData("Roles:0:Role=root", "Oidc:Roles:0 is wrong")]
    [InlineData("Roles:1:Role=admin", "Oidc:Roles:1:Group is missing")]
    [InlineData("Authority=http://login.example", "https URL")]
    [InlineData("ClientId=", "Oidc:ClientId is missing")]
    [InlineData("SessionHours=0", "Oidc:SessionHours")]
    public void A_wrong_setting_is_named(string wrong, string problem)
    {
        string[] settings = ["Authority=https://login.example", "ClientId=portal", "Roles:0:Group=ops", "Roles:0:Role=admin", wrong];
        var read = new OidcSettings(new ConfigurationBuilder().AddCommandLine([.. settings.Select(s => "--Oidc:" + s)]).Build());
        Assert.Contains(problem, read.Problem, StringComparison.Ordinal);
    }

    private static Task SignedOutAsync(Browser browser) =>
        Wait.UntilAsync(async () => await browser.StatusAsync("api/v1/me") == HttpStatusCode.Unauthorized, "there is no session");

    private static async Task<PortalUser> MeAsync(Browser browser) => (await browser.Http.GetFromJsonAsync<PortalUser>("api/v1/me"))!;

    private Browser NewBrowser() => new(new Uri(provider.First.Address, "/ha/"));

    private async Task<string> SignInAsync(Browser browser, string subject, string name, params string[] teams) =>
        await ReturnAsync(browser, await provider.AuthorizeAsync(browser, subject, name, teams));

    private async Task<string> ReturnAsync(Browser browser, Uri back)
    {
        using var answer = await browser.Http.GetAsync(new Uri(provider.Second.Address, back.PathAndQuery));
        Assert.Equal(HttpStatusCode.Redirect, answer.StatusCode);
        return answer.Headers.Location!.OriginalString;
    }

    private sealed class Later(int hours) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(hours);
    }
}
