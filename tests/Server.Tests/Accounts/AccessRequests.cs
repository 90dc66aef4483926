using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Accounts;

/// <summary>What the access tests ask of the portal as its admin.</summary>
public static class AccessRequests
{
    public static async Task<CreatedToken> LimitedTokenAsync(this PortalFixture portal, string role, params string[] clusters)
    {
        using var admin = portal.Admin();
        using var answer = await admin.PostAsJsonAsync("/api/v1/tokens", new { name = "limited", role, clusters });
        return (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<CreatedToken>())!;
    }

    /// <summary>A new user who is signed in.</summary>
    public static async Task<Browser> NewUserAsync(this PortalFixture portal, string name, string role, string[]? clusters = null)
    {
        using var admin = portal.Admin();
        admin.DefaultRequestHeaders.IfNoneMatch.Add(EntityTagHeaderValue.Any);
        (await admin.PutAsJsonAsync($"/api/v1/users/{name}", new { role, clusters, password = Browser.Password }))
            .EnsureSuccessStatusCode();
        var browser = new Browser(portal.Address, from: "127.0.0.9"); // other tests use up the tries of 127.0.0.1
        Assert.Equal(System.Net.HttpStatusCode.NoContent, await browser.SignInAsync(name));
        return browser;
    }

    public static async Task<string> LinkAsync(this HttpClient client, string name, string role, string[]? clusters = null)
    {
        using var answer = await client.PostAsJsonAsync("/api/v1/sign-in-links", new { name, role, clusters });
        return (string)(await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!["url"]!;
    }

    public static async Task<List<AuditEntry>> AuditAsync(this HttpClient client) =>
        (await client.GetFromJsonAsync<List<AuditEntry>>("/api/v1/audit?limit=1000"))!;
}
