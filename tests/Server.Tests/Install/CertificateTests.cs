using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Server.Install;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Server.Tests.Install;

/// <summary>HTTPS between a portal process and an agent process. The agent runs as a probe, which changes nothing here.</summary>
[Trait("Suite", "extended")]
public sealed class CertificateTests(SecurePortal portal) : IClassFixture<SecurePortal>
{
    private const string Connected = "connected to the portal";

    private readonly string _state = portal.In(Guid.NewGuid().ToString("N"));

    [Fact]
    public void A_generated_certificate_renews_itself_with_the_same_key()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var settings = new ConfigurationBuilder().AddCommandLine(["--urls", "https://*:5443", "--DataDirectory", _state]).Build();
        var certificate = new PortalCertificate(settings, time, NullLogger<PortalCertificate>.Instance);
        var fingerprint = certificate.Fingerprint;
        time.Advance(TimeSpan.FromDays(350));
        Assert.True(certificate.Current().TargetCertificate.NotAfter > time.GetUtcNow().AddDays(300).DateTime);
        Assert.Equal(fingerprint, certificate.Fingerprint);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(_state, "tls.pem")));
    }

    [Theory]
    [InlineData("https://portal.example.org:5443/ha", "portal.example.org")]
    [InlineData("https://192.0.2.6:5443", "192.0.2.6")]
    [InlineData("https://[2001:db8::6]:5443", "2001:db8::6")]
    [InlineData("https://bücher.example", "xn--bcher-kva.example")]
    public void A_generated_certificate_gets_the_host_of_a_new_public_url_once_and_keeps_its_key(string url, string host)
    {
        var fingerprint = StartWithPublicUrl("").Fingerprint;

        var moved = StartWithPublicUrl(url);

        Assert.True(moved.Current().TargetCertificate.MatchesHostname(host));
        Assert.Equal(fingerprint, moved.Fingerprint);
        Assert.Equal(moved.Current().TargetCertificate.Thumbprint, StartWithPublicUrl(url).Current().TargetCertificate.Thumbprint);
    }

    [Fact]
    public void A_new_public_url_leaves_a_certificate_that_the_user_has_put_in_place_of_the_generated_one()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        using var own = new CertificateRequest("CN=portal", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddDays(90));
        Directory.CreateDirectory(_state);
        File.WriteAllText(Path.Combine(_state, "tls.pem"), $"{own.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");

        Assert.Equal(own.Thumbprint, StartWithPublicUrl("https://portal.example.org").Current().TargetCertificate.Thumbprint);
    }

    [Fact]
    public async Task Prometheus_and_curl_trust_a_renewed_certificate_through_the_CA_file_of_the_old_one()
    {
        var settings = new ConfigurationBuilder().AddCommandLine(["--urls", "https://*:5443", "--DataDirectory", _state]).Build();
        var lastYear = new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(-350));
        new PortalCertificate(settings, lastYear, NullLogger<PortalCertificate>.Instance).Current();
        File.Copy(Path.Combine(_state, "tls.pem"), portal.In("tls.pem"), overwrite: true);
        await portal.StartAsync();
        Task<string> AskAsync(string trusted) =>
            Child.RunAsync(1, "env", $"SSL_CERT_FILE={Path.Combine(_state, trusted)}", "promtool", "query", "instant", portal.Url, "up");
        Assert.Contains("unknown authority", await AskAsync("tls.pem"));
        Assert.Contains("client error: 401", await AskAsync("tls-ca.pem")); // an answer in HTTP, so TLS has succeeded
        await Child.RunAsync(0, "curl", "-sS", "--noproxy", "*", "--cacert", Path.Combine(_state, "tls-ca.pem"), portal.Url + "/healthz");
    }

    [Theory]
    [InlineData(90, 15, false)]
    [InlineData(90, 13, true)]
    [InlineData(6, 2, false)]
    [InlineData(6, 1, true)]
    public void The_end_of_a_certificate_is_near_two_weeks_before_or_in_the_last_fifth(int lifeDays, int daysLeft, bool isNear)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var end = DateTimeOffset.UtcNow.AddDays(daysLeft);
        using var own = new CertificateRequest("CN=portal", key, HashAlgorithmName.SHA256).CreateSelfSigned(end.AddDays(-lifeDays), end);
        File.WriteAllText(_state, $"{own.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        var settings = new ConfigurationBuilder()
            .AddCommandLine(["--urls", "https://*:5443", "--Kestrel:Certificates:Default:Path", _state]).Build();

        var certificate = new PortalCertificate(settings, TimeProvider.System, NullLogger<PortalCertificate>.Instance);
        Assert.Equal(isNear, certificate.NearEnd() is not null);
    }

    [Fact]
    public async Task The_first_token_needs_no_browser()
    {
        await portal.StartAsync();
        var printed = (await Child.RunAsync(0, portal.Line("admin-token", "ansible", "--urls", portal.Url))).Split();
        using var user = new Cli.CliUser();
        await user.RunAsync(0, ["login", portal.Url, "--fingerprint", Word("sha256//")], Word("cp_") + "\n");
        Assert.Matches("ansible +admin", await user.OkAsync("get", "tokens"));

        string Word(string start) => printed.First(word => word.StartsWith(start, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_agent_follows_a_new_url_and_a_new_key_that_its_portal_confirms()
    {
        var created = await portal.TokenAsync(await portal.NewClusterAsync(), "client", "probe");
        await File.WriteAllTextAsync(_state + ".token", $"\uFEFF{created.Secret}\r\n");
        string[] enroll = [.. Enroll(), "--token-file", _state + ".token"];
        Assert.Contains("not trusted", await Child.RunAsync(1, enroll));
        var wrong = "sha256//" + Convert.ToBase64String(new byte[32]);
        Assert.Contains($"is {created.Fingerprint}, not the expected", await Child.RunAsync(1, [.. enroll, "--fingerprint", wrong]));
        await Child.RunAsync(0, [.. enroll, "--fingerprint", created.Fingerprint!]);

        await StartWithOwnCertificateAsync();
        var identity = StateDirectory.Open(_state).ReadIdentity()!;
        var address = PortalAddress.Parse(portal.Url, new PortalTrust(created.Fingerprint));
        using (var http = new HttpClient(address.CreateHandler()))
            await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(address.Root));
        using var stranger = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var otherKey = Convert.ToBase64String(stranger.ExportSubjectPublicKeyInfo());
        Assert.False(await address.Trust.FollowAsync(address, identity.ClusterId, otherKey, CancellationToken.None));

        using var probe = await ProbeAsync($"portal = {portal.Url}");
        await probe.SaysAsync("confirmed its new TLS key");
        await probe.SaysAsync(Connected);
        Assert.Equal((await portal.TokenAsync(identity.Cluster, "lb1")).Fingerprint, StateDirectory.Open(_state).ReadFingerprint());
    }

    [Fact]
    public async Task A_key_that_the_portal_does_not_confirm_is_refused()
    {
        var created = await portal.TokenAsync(await portal.NewClusterAsync(), "client", "probe");
        await Child.RunAsync(0, [.. Enroll(), "--token", created.Secret, "--fingerprint", created.Fingerprint!]);
        await StartWithOwnCertificateAsync("--PublicFingerprint", created.Fingerprint!); // as if another server stood in front
        using (var probe = await ProbeAsync($"portal = {portal.Url}"))
            await probe.SaysAsync($"not the expected {created.Fingerprint}");
        Assert.Equal(created.Fingerprint, StateDirectory.Open(_state).ReadFingerprint());
        await portal.StartAsync();
    }

    [FoundFact("/usr/bin/tinyproxy")]
    [Trait("Suite", "soak")]
    public async Task A_private_ca_and_a_proxy_are_settings_and_renewal_needs_no_restart()
    {
        using var issuer = await StartWithOwnCertificateAsync();
        var created = await portal.TokenAsync(await portal.NewClusterAsync(), "client", "probe");
        var listen = Loopback.Next();
        await File.WriteAllTextAsync(_state + ".proxy", $"Port 8888\nListen {listen}\nAllow 127.0.0.0/8\nBasicAuth ada secret\n");
        using var proxy = new Child("stdbuf", "-oL", "tinyproxy", "-d", "-c", _state + ".proxy");
        await proxy.SaysAsync("Accepting connections");
        var settings = $"ca-file = {_state}.ca\nproxy = http://ada:secret@{listen}:8888";
        await File.WriteAllTextAsync(_state + ".conf", settings);
        await Child.RunAsync(0, [.. Enroll(), "--token", created.Secret, "--config", _state + ".conf"]);
        await proxy.SaysAsync("CONNECT " + new Uri(portal.Url).Authority);

        await File.WriteAllTextAsync(_state + ".key", "half of a renewal");
        Assert.Equal(created.Fingerprint, (await portal.TokenAsync(created.Token.Cluster, "lb1")).Fingerprint);
        Issue(issuer);
        Assert.NotEqual(created.Fingerprint, (await portal.TokenAsync(created.Token.Cluster, "lb1")).Fingerprint);
        using var probe = await ProbeAsync(settings);
        await probe.SaysAsync(Connected);
    }

    [Fact]
    public async Task An_unreadable_certificate_ends_the_portal_with_the_remedy() =>
        Assert.Contains("Check that the portal's user can read",
        await Child.RunAsync(1, portal.Line("--urls", "https://127.0.0.1:0", "--Kestrel:Certificates:Default:Path", _state)));

    [Fact]
    public async Task The_admin_link_names_a_host_and_comes_with_the_fingerprint()
    {
        var printed = await Child.RunAsync(0, portal.Line("admin-link", "--urls", "https://*:5443"));
        Assert.Matches(@"^https://[^*/]+:5443/sign-in\?once=\S+\nThe portal's fingerprint is sha256//", printed);
    }

    private PortalCertificate StartWithPublicUrl(string url) => new(
        new ConfigurationBuilder().AddCommandLine(["--urls", "https://*:5443", "--DataDirectory", _state, "--PublicUrl", url]).Build(),
        TimeProvider.System, NullLogger<PortalCertificate>.Instance);

    private string[] Enroll() =>
        [.. AgentProgram.Command, "enroll", "--portal", portal.Url, "--node", "client", "--kind", "probe", "--state-dir", _state];

    private async Task<Child> ProbeAsync(string settings)
    {
        await File.WriteAllTextAsync(_state + ".conf", settings);
        return new Child([.. AgentProgram.Command, "probe", "--target", "http://" + new Uri(portal.Url).Authority, "--interval-ms",
            "60000",
            "--state-dir", _state, "--config", _state + ".conf"]);
    }

    /// <returns>The intermediate CA, which only the portal can tell clients about.</returns>
    private async Task<X509Certificate2> StartWithOwnCertificateAsync(params string[] settings)
    {
        using var root = Create("root", issuer: null, isCa: true);
        var issuer = Create("intermediate", root, isCa: true);
        await File.WriteAllTextAsync(_state + ".ca", root.ExportCertificatePem());
        Issue(issuer);
        await portal.StartAsync(
            ["--Kestrel:Certificates:Default:Path", _state + ".pem", "--Kestrel:Certificates:Default:KeyPath", _state + ".key",
             .. settings]);
        return issuer;
    }

    private void Issue(X509Certificate2 issuer)
    {
        using var leaf = Create("portal", issuer, isCa: false);
        using var key = leaf.GetECDsaPrivateKey()!;
        File.WriteAllText(_state + ".pem", $"{leaf.ExportCertificatePem()}\n{issuer.ExportCertificatePem()}\n");
        File.WriteAllText(_state + ".key", key.ExportPkcs8PrivateKeyPem());
    }

    private static X509Certificate2 Create(string name, X509Certificate2? issuer, bool isCa)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name} {Guid.NewGuid():N}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(isCa ? new X509BasicConstraintsExtension(true, false, 0, critical: true) : names.Build());
        if (issuer is null)
            return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        using var signed = request.Create(issuer, new DateTimeOffset(issuer.NotBefore), new DateTimeOffset(issuer.NotAfter), [1]);
        return signed.CopyWithPrivateKey(key);
    }
}
