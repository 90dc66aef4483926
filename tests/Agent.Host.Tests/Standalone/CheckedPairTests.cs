using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>The pair of <c>init --check</c>, in front of Knot or of OpenSSL's web server. Host 1 is a, and the first owner.</summary>
[Trait("Suite", "soak")]
public sealed class CheckedPairTests : IDisposable
{
    private const string Dns = "dns://127.0.0.1/www.test";
    private const string NeverAtVip = "a passes its condition check, but the check of the VIP's port 53 has never passed on b";

    private readonly ServingPair _pair = new(ipv6: false);
    private readonly Dictionary<int, string> _servers = [];

    [RootFact]
    public void A_frozen_DNS_server_loses_the_VIP()
    {
        StartKnot(1);
        StartKnot(2);
        Form(Dns);
        WaitForVerdict("Clients are served, as seen by b.");

        _pair.Run(1, $"kill -STOP {_servers[1]}");

        _pair.Until(() => _pair.Holds(2) && Resolves(), "b does not answer the client");
        WaitForVerdict("Condition check of vip fails on a: no answer within 1000 ms");
    }

    [RootFact]
    public void A_DNS_server_that_replies_from_the_wrong_address_is_a_warning_and_moves_nothing()
    {
        StartKnot(1);
        StartKnot(2);
        _pair.Run(1, "nft 'add table ip wrong; add chain ip wrong out { type filter hook output priority 0; }; "
            + $"add rule ip wrong out ip saddr {_pair.Service} udp sport 53 ip saddr set {_pair.Address(1)}'");
        Form(Dns);

        WaitForVerdict(NeverAtVip);
        Assert.False(Resolves());

        _pair.Command(1, "cleanup vip");
        WaitForVerdict("Healthy");
        _pair.Run(1, "nft delete table ip wrong");
        WaitForVerdict("Clients are served, as seen by b.");
        Assert.True(Resolves());
        Assert.Empty(_pair.Events(2, EventKind.GroupStarted));
    }

    [RootFact]
    public void The_plan_tries_a_new_DNS_condition_on_each_node()
    {
        const string edit = """edit --dry-run --set '/groups/vip/conditions/check="""
            + """{"kind": "check", "name": "check", "check": {"type": "negotiate", "service": "dns", "request": "none.test"}}'""";
        StartKnot(1);
        StartKnot(2);
        Form("tcp://127.0.0.1:53");

        var plan = _pair.Command(1, edit, exitCode: null);

        Assert.Contains("the condition check fails (NXDOMAIN)", plan, StringComparison.Ordinal);
    }

    [RootFact]
    public void An_expired_certificate_on_the_standby_is_a_warning_until_it_is_renewed()
    {
        var ended = DateTimeOffset.UtcNow.AddDays(-2);
        StartHttps(1, DateTimeOffset.UtcNow.AddDays(60));
        StartHttps(2, ended);
        Form("https://127.0.0.1/health");

        WaitForVerdict(FormattableString.Invariant($"The certificate of b expired on {ended:yyyy-MM-dd}"));
        _pair.Command(1, "status --check", exitCode: 9);

        _pair.Run(2, $"kill {_servers[2]}");
        _pair.Until(() => !Listens(2, 443), "the old server still listens");
        StartHttps(2, DateTimeOffset.UtcNow.AddDays(60));
        WaitForVerdict("Healthy");
        Assert.Empty(_pair.Events(2, EventKind.GroupStarted));
    }

    public void Dispose()
    {
        foreach (var (host, process) in _servers)
            _pair.Run(host, $"kill -KILL {process} || true");
        _pair.Dispose();
    }

    private void Form(string url)
    {
        _pair.Command(1, $"init --node a --vip {_pair.Service}/{_pair.Length} --peer b={_pair.Address(2)} --check {url}");
        _pair.Start(1);
        _pair.WaitForStatus(1, "b DOWN");
        _pair.Join(2);
        _pair.WaitForServer(1);
    }

    private void WaitForVerdict(string part)
    {
        var status = "";
        Wait.Until(() => (status = _pair.Command(1, "status", exitCode: null)).Contains(part, StringComparison.Ordinal), () => status);
    }

    private bool Resolves() => _pair.Run(_pair.Network.Client, $"timeout 3 busybox nslookup -type=a www.test {_pair.Service} || true")
        .Contains("203.0.113.8", StringComparison.Ordinal);

    private void StartKnot(int host)
    {
        var folder = Directory.CreateDirectory(_pair.PathOf($"knot{host}")).FullName;
        File.WriteAllText($"{folder}/test.zone",
            "@ 60 IN SOA ns.test. admin.test. 1 60 60 60 60\n@ 60 IN NS ns.test.\nwww 60 IN A 203.0.113.8\n");
        File.WriteAllText($"{folder}/knot.conf", $"""
            server:
              rundir: "{folder}"
              listen: 0.0.0.0@53
            database:
              storage: "{folder}"
            zone:
              - domain: test
                file: "{folder}/test.zone"

            """);
        Serve(host, 53, $"knotd -c {folder}/knot.conf");
    }

    private void StartHttps(int host, DateTimeOffset certificateEnds)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=www.test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(certificateEnds.AddDays(-90), certificateEnds);
        var file = _pair.PathOf($"server{host}.pem");
        File.WriteAllLines(file, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        Serve(host, 443, $"openssl s_server -www -accept 0.0.0.0:443 -cert {file}");
    }

    private void Serve(int host, int port, string command)
    {
        _servers[host] = _pair.Run(host, $"{command} >/dev/null 2>&1 </dev/null & echo $!").Trim();
        Wait.Until(() => Listens(host, port), $"{command} listens");
    }

    private bool Listens(int host, int port) => _pair.Run(host, "ss -Hltn").Contains($":{port} ", StringComparison.Ordinal);
}
