using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Tests.Support;

namespace ClusterPortal.EndToEnd.Tests.Proxy;

/// <summary>
/// Two portal processes over one database, set up by the text of docs/portal.md. Only names, addresses and file paths are
/// replaced. The certificate comes from a CA that nothing on this machine trusts.
/// </summary>
public sealed class TwoPortals : IAsyncLifetime
{
    public const string Issuer = "CN=Example Private CA";

    private static readonly string Repository = Path.GetFullPath(Path.Combine(Here(), "../../.."));
    private static readonly string Guide = File.ReadAllText(Path.Combine(Repository, "docs/portal.md"));

    /// <summary>A loopback address of this process alone, so that the port is free. HSTS is never sent to 127.0.0.1.</summary>
    private readonly IPEndPoint _front = new(new IPAddress([127, 200, (byte)(Environment.ProcessId >> 8), (byte)Environment.ProcessId]), 8443);

    private readonly string _folder = Directory.CreateTempSubdirectory("cpx").FullName;
    private readonly List<Child> _portals = [];
    private readonly List<string> _upstreams = [];
    private Child? _nginx;

    public static string Agent { get; } = AgentProgram.Released ?? Path.Combine(Repository, "out/demo-agent/clusterportal-agent");

    public string Url => $"https://{_front}/ha";

    /// <value>The addresses of the portals.</value>
    public IReadOnlyList<string> Upstreams => _upstreams;

    public string Token => File.ReadAllText(In("token")).Trim();

    public string In(string name) => Path.Combine(_folder, name);

    public async Task InitializeAsync()
    {
        File.SetUnixFileMode(_folder, (UnixFileMode)0b111_101_101); // for PostgreSQL's user
        IssueCertificate();
        await StartPortalAsync("a", "--DataDirectory", _folder, "--DataDirectory:Volatile", "true", "--Bootstrap:TokenFile", In("token"));
        var password = (await File.ReadAllTextAsync(In("pg/password"))).Trim();
        await StartPortalAsync("b", "--SealingKey", In("sealing.key"),
            "--ConnectionStrings:Portal", $"Host={In("pg")};Username=portal;Database=postgres;Password={password}");
    }

    /// <summary>Starts nginx anew, which drops every connection.</summary>
    public async Task ProxyToAsync(string first, string second)
    {
        _nginx?.Dispose();
        _nginx = new Child(Nginx("front", first, second));
        await Demonstration.UntilAsync(async () =>
        {
            using var socket = new TcpClient();
            await socket.ConnectAsync(_front).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return socket.Connected;
        }, listens => listens, "nginx listens", seconds: 120);
    }

    /// <summary>
    /// The agent changes the kernel, so it runs in a network namespace. That has its own nginx, which reaches the portals by their sockets.
    /// </summary>
    public Child RunAgent(string stateDirectory) => new("unshare", "--map-root-user", "--net", "sh", "-c",
        $"ip link set lo up; {string.Join(' ', Nginx("node", "unix:" + In("a.sock"), "unix:" + In("b.sock")))} & exec \"$@\"",
        "sh", Agent, "run", "--state-dir", stateDirectory);

    public HttpClient Client() => new(new SocketsHttpHandler
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        SslOptions = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(In("ca.pem")) },
            },
        },
    })
    {
        BaseAddress = new Uri(Url + "/"),
    };

    public string[] Server(params string[] arguments) =>
    [
        .. PortalProgram.ReleasedOr(Path.Combine(Repository, "out/server/ClusterPortal.Server.dll")), .. arguments,
        .. Block("ini").Replace("*:5080", "127.0.0.1:0").Replace("portal.example.org", $"{_front}").Replace("192.0.2.10", "127.0.0.1")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(setting => "--" + setting),
    ];

    public async Task DisposeAsync()
    {
        _nginx?.Dispose();
        foreach (var portal in Enumerable.Reverse(_portals))
        {
            using var process = Process.GetProcessById(portal.Id);
            await Child.RunAsync(0, "sh", "-c", $"kill {portal.Id}"); // so that PostgreSQL is shut down
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            portal.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }

    private static string Block(string language) => Guide.Split($"```{language}\n")[1].Split("```")[0];

    private static string Here([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;

    private async Task StartPortalAsync(string name, params string[] settings)
    {
        _portals.Add(new Child(Server(["--UnixSocket", In(name + ".sock"), .. settings])));
        _upstreams.Add((await _portals[^1].SaysAsync("Now listening on: http://127.0.0.1")).Split("http://")[^1]);
    }

    private string[] Nginx(string name, string first, string second)
    {
        var example = Block("nginx").Replace("192.0.2.11:5080", first).Replace("192.0.2.12:5080", second)
            .Replace("listen 443", $"listen {_front}").Replace("/etc/nginx/", _folder + "/");
        var temporary = ((string[])["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]).Select(use => $"{use}_temp_path {In(name + use)};");
        File.WriteAllText(In(name + ".conf"), $$"""
            daemon off; master_process off; user root; pid {{In(name + ".pid")}}; error_log stderr; events { }
            http {
                log_format balance '$upstream_addr $status $request'; access_log {{In(name + ".log")}} balance;
                {{string.Join(' ', temporary)}}
                {{example}}
            }
            """);
        return ["/usr/sbin/nginx", "-e", "stderr", "-c", In(name + ".conf")];
    }

    private void IssueCertificate()
    {
        var (from, until) = (DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        using var caKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var caRequest = new CertificateRequest(Issuer, caKey, HashAlgorithmName.SHA256);
        caRequest.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var ca = caRequest.CreateSelfSigned(from, until);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=portal", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(_front.Address);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.Create(ca, from, until, [1]);
        File.WriteAllText(In("ca.pem"), ca.ExportCertificatePem());
        File.WriteAllText(In("portal.pem"), certificate.ExportCertificatePem());
        File.WriteAllText(In("portal.key"), key.ExportPkcs8PrivateKeyPem());
    }
}
