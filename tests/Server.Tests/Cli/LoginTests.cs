using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Cli;

[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class LoginTests(PortalFixture portal) : IDisposable
{
    private readonly CliUser _user = new();

    private string Url => portal.Address.ToString();

    [Fact]
    public async Task A_token_is_checked_stored_privately_and_sent_only_to_its_portal()
    {
        var token = await portal.TokenAsync(Roles.Viewer);
        await _user.FailsAsync(5, "clusterportal login URL", "status");
        await _user.FailsAsync(2, "cp_***", "login", Url, token);
        await _user.FailsAsync(5, "wrong, expired or revoked", "login", Url, "--token-file", _user.Write("wrong", token + "x"));
        Assert.False(File.Exists(_user.LoginFile));

        Assert.Contains("(viewer)", (await _user.RunAsync(0, ["login", Url], input: token + "\n")).Out, StringComparison.Ordinal);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_user.LoginFile));
        await _user.FailsAsync(5, "higher role", "get", "tokens");
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        Assert.NotEmpty((await _user.JsonAsync("get", "tokens")).AsArray());

        _user.Variables["CLUSTERPORTAL_URL"] = "unix:" + _user.PathOf("no-portal");
        await _user.FailsAsync(3, "no such socket", "status");
        _user.Variables.Remove("CLUSTERPORTAL_TOKEN");
        await _user.FailsAsync(5, "not logged in to the portal in CLUSTERPORTAL_URL", "status");
        await _user.OkAsync("logout");
        Assert.False(File.Exists(_user.LoginFile));
    }

    [Fact]
    public async Task On_a_terminal_the_token_is_asked_for_and_not_echoed()
    {
        var token = await portal.TokenAsync(Roles.Viewer);
        var line = string.Join(' ', CliUser.Program.Append("login").Append(Url).Select(word => $"'{word}'"));
        using var terminal = new RunningCommand(["script", "--quiet", "--return", "--command", line, "/dev/null"], _user.Variables);
        await terminal.PrintedAsync("API token");
        await terminal.Process.StandardInput.WriteAsync(token + "\r");
        await terminal.PrintedAsync("Logged in");
        Assert.DoesNotContain(token[^20..], (await terminal.EndAsync()).Out, StringComparison.Ordinal);
        Assert.Contains(token, await File.ReadAllTextAsync(_user.LoginFile), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_certificate_needs_its_fingerprint_or_its_CA()
    {
        using var certificate = SelfSigned();
        using var other = SelfSigned();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _ = TerminateTlsAsync(listener, certificate);
        string[] login = ["login", $"https://{listener.LocalEndpoint}", "--token-file",
            _user.Write("t", await portal.TokenAsync(Roles.Viewer))];

        await _user.FailsAsync(3, $"Its fingerprint is {PinOf(certificate)}", login);
        await _user.FailsAsync(3, "not the expected", [.. login, "--fingerprint", PinOf(other)]);
        await _user.FailsAsync(2, "is not a fingerprint", [.. login, "--fingerprint", PinOf(certificate)[..^4]]);
        await _user.FailsAsync(3, "not trusted", [.. login, "--ca-file", _user.Write("other.pem", other.ExportCertificatePem())]);
        Assert.False(File.Exists(_user.LoginFile));

        await _user.OkAsync([.. login, "--ca-file", _user.Write("ca.pem", certificate.ExportCertificatePem())]);
        await _user.OkAsync("get", "clusters");
        await _user.OkAsync([.. login, "--fingerprint", PinOf(certificate)]);
        await _user.OkAsync("get", "clusters");
    }

    public void Dispose() => _user.Dispose();

    private static string PinOf(X509Certificate2 certificate) =>
        "sha256//" + Convert.ToBase64String(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));

    private static X509Certificate2 SelfSigned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=portal", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    /// <summary>A TLS proxy in front of the portal, for one connection at a time, until the listener is closed.</summary>
    private async Task TerminateTlsAsync(TcpListener listener, X509Certificate2 certificate)
    {
        while (true)
        {
            using var client = await listener.AcceptTcpClientAsync();
            await using var tls = new SslStream(client.GetStream());
            try
            {
                await tls.AuthenticateAsServerAsync(certificate);
                using var server = new TcpClient(portal.Address.Host, portal.Address.Port);
                await Task.WhenAny(tls.CopyToAsync(server.GetStream()), server.GetStream().CopyToAsync(tls));
            }
            catch (Exception e) when (e is AuthenticationException or IOException)
            {
                // The client refused the certificate.
            }
        }
    }
}
