using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace ClusterPortal.Server.Tests.Accounts;

/// <summary>npm's oidc-provider on loopback (build/oidc), and two replicas of a portal that use it under the path prefix /ha.</summary>
public sealed class IdentityProvider : IAsyncLifetime
{
    private const string Secret = "the portal's client secret";

    private readonly string _accounts = Path.GetTempFileName();
    private Process? _node;

    public Uri Issuer { get; private set; } = null!;

    public PortalFixture First { get; } = new();

    public PortalFixture Second { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        var folder = FindFolder();
        Assert.True(Directory.Exists(Path.Combine(folder, "node_modules")), $"Run \"./portal test all\", or \"npm ci\" in {folder}.");
        _node = Process.Start(new ProcessStartInfo("node", [Path.Combine(folder, "provider.mjs"), _accounts])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        })!;
        var errors = _node.StandardError.ReadToEndAsync();
        Issuer = new(await _node.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException(await errors));
        string[] settings =
        [
            "PathBase=/ha", $"Oidc:Authority={Issuer}", "Oidc:ClientId=portal", $"Oidc:ClientSecret={Secret}",
            "Oidc:DisplayName=Example ID",
            "Oidc:Scopes=profile teams", "Oidc:GroupsClaim=teams", "Oidc:SessionHours=2",
            "Oidc:Roles:0:Group=staff", "Oidc:Roles:0:Role=viewer",
            "Oidc:Roles:1:Group=web team", "Oidc:Roles:1:Role=admin", "Oidc:Roles:1:Clusters=web,shop",
        ];
        foreach (var setting in settings.Select(s => s.Split('=', 2)))
            First.Settings[setting[0]] = setting[1];
        await First.InitializeAsync();
        Second = await PortalFixture.BesideAsync(First);
        await _node.StandardInput.WriteLineAsync(JsonSerializer.Serialize(new
        {
            client_id = "portal",
            client_secret = Secret,
            token_endpoint_auth_method = "client_secret_post",
            redirect_uris = (Uri[])[new(First.Address, "/ha/account/sso/callback")],
        }));
        Assert.Equal("ready", await _node.StandardOutput.ReadLineAsync() ?? await errors);
    }

    /// <summary>Signs in at the provider, starting at the first replica. Returns the URL by which the browser is sent back.</summary>
    public Task<Uri> AuthorizeAsync(Browser browser, string subject, string name, params string[] teams) =>
        AuthorizeWithAsync(browser, subject, new { preferred_username = name, teams });

    public async Task<Uri> AuthorizeWithAsync(Browser browser, string subject, object account)
    {
        var claims = new Dictionary<string, object>(StringComparer.Ordinal) { [subject] = account };
        await File.WriteAllTextAsync(_accounts, JsonSerializer.Serialize(claims));
        var next = new Uri(First.Address, "/ha/account/sso?returnTo=%2Faudit");
        do
        {
            using var page = await browser.Http.GetAsync(next);
            var text = await page.Content.ReadAsStringAsync();
            using var form = new FormUrlEncodedContent(new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["prompt"] = text.Contains("name=\"login\"", StringComparison.Ordinal) ? "login" : "consent",
                ["login"] = subject,
            });
            using var submitted = page.IsSuccessStatusCode ? await browser.Http.PostAsync(next, form) : null;
            next = new Uri(next, (submitted ?? page).Headers.Location ?? throw new InvalidOperationException(text));
        }
        while (next.Port == Issuer.Port);
        return next;
    }

    public async Task DisposeAsync()
    {
        if (Second is not null)
            await ((IAsyncLifetime)Second).DisposeAsync();
        await ((IAsyncLifetime)First).DisposeAsync();
        _node?.Kill();
        _node?.Dispose();
        File.Delete(_accounts);
    }

    private static string FindFolder([CallerFilePath] string path = "") => Path.GetFullPath(Path.Combine(path, "../../../../build/oidc"));
}
