using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Accounts;

[Collection(PortalCollection.Name)]
public sealed class OwnPasswordTests(PortalFixture portal)
{
    private const string Next = "another long sentence";

    private readonly string _name = Samples.Name();

    [Fact]
    public async Task A_user_changes_their_password_keeps_their_rights_and_this_session_and_ends_the_others()
    {
        using var admin = portal.Admin();
        admin.DefaultRequestHeaders.Add("If-None-Match", "*");
        var user = new { role = Roles.Operator, password = Browser.Password, clusters = (string[])["web"] };
        (await admin.PutAsJsonAsync($"/api/v1/users/{_name}", user)).EnsureSuccessStatusCode();
        using var here = new Browser(portal.Address, from: "127.0.0.21");
        using var elsewhere = new Browser(portal.Address, from: "127.0.0.21");
        await here.SignInAsync(_name);
        await elsewhere.SignInAsync(_name);

        Assert.Equal("/password?result=wrong", await ChangeAsync(here, "not the password", Next, Next));
        Assert.Equal("/password?result=differs", await ChangeAsync(here, Browser.Password, Next, Next + "!"));
        Assert.Equal("/password?result=length", await ChangeAsync(here, Browser.Password, "short", "short"));
        Assert.Equal(HttpStatusCode.OK, await elsewhere.StatusAsync("api/v1/me"));

        Assert.Equal("/password?result=changed", await ChangeAsync(here, Browser.Password, Next, Next));
        var me = (await here.Http.GetFromJsonAsync<PortalUser>("api/v1/me"))!;
        Assert.Equal((Roles.Operator, "web"), (me.Role, Assert.Single(me.Clusters!)));
        Assert.Equal(HttpStatusCode.Unauthorized, await elsewhere.StatusAsync("api/v1/me"));
        Assert.Equal(HttpStatusCode.Unauthorized, await elsewhere.SignInAsync(_name));
        Assert.Equal(HttpStatusCode.NoContent, await elsewhere.SignInAsync(_name, Next));
    }

    [Fact]
    [Trait("Suite", "extended")]
    public async Task Wrong_current_passwords_are_limited_like_sign_ins()
    {
        await portal.SaveUserAsync(_name, Roles.Viewer, Browser.Password);
        using var browser = new Browser(portal.Address, from: "127.0.0.22");
        await browser.SignInAsync(_name);
        await Wait.UntilAsync(async () => await ChangeAsync(browser, "wrong", Next, Next) == "/password?result=locked", "it locks");
    }

    private static Task<string> ChangeAsync(Browser browser, string current, string password, string again) => browser.SubmitAsync(
        "password", "account/password",
        new Dictionary<string, string>(StringComparer.Ordinal) { ["current"] = current, ["password"] = password, ["again"] = again });
}
