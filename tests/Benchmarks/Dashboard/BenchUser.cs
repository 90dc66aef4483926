using System.Net.Http.Headers;
using System.Net.Http.Json;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Benchmarks.Dashboard;

/// <summary>The administrator who opens the pages.</summary>
internal static class BenchUser
{
    private const string Name = "bench";

    /// <returns>The session's cookie.</returns>
    public static async Task<string> SignInAsync(HttpClient api, HttpClient browser, CancellationToken cancellationToken)
    {
        var password = Guid.NewGuid().ToString();
        using var creation = new HttpRequestMessage(HttpMethod.Put, $"users/{Name}");
        creation.Content = JsonContent.Create(new { role = Roles.Admin, password });
        creation.Headers.IfNoneMatch.Add(EntityTagHeaderValue.Any);
        (await api.SendAsync(creation, cancellationToken)).EnsureSuccessStatusCode();

        using var signIn = new HttpRequestMessage(HttpMethod.Post, new Uri(api.BaseAddress!, "sign-in"));
        signIn.Content = JsonContent.Create(new { name = Name, password });
        signIn.Headers.Add("X-Requested-With", "ClusterPortal");
        using var answer = await browser.SendAsync(signIn, cancellationToken);
        answer.EnsureSuccessStatusCode();
        return answer.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }
}
