using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

/// <summary>Checks are imported from ldirectord.cf and keepalived.conf and then run against real servers.</summary>
public sealed class ImportedCheckTests(RedirectingNginx nginx, Knot knot) : IClassFixture<RedirectingNginx>, IClassFixture<Knot>
{
    /// <summary>The request that ldirectord makes through LWP, and its test of the response.</summary>
    private const string Lwp = """
        my ($url, $host, $expected) = @ARGV;
        my $response = LWP::UserAgent->new->request(HTTP::Request->new(GET => $url, [Host => $host]));
        exit($response->is_success && $response->content =~ /$expected/ ? 0 : 1);
        """;

    [ServerFact("lwp-request")]
    public async Task Ldirectord_pages_get_the_verdict_that_LWP_gives()
    {
        (string Page, string Receive, bool Up)[] cases =
        [
            ("app", "alive", true), ("app", "dead", false), ("relative", "alive", true), ("hop7", "alive", true), ("hop8", "alive", false),
            ("loop", "alive", false), ("to-missing", "html", false), ("host", @"^<[\d.]+>$", true),
            ("app/", "^[[:alpha:]]+[[:space:]][[:digit:]]{2}$", true), ("app/", "[[:upper:]]", false), ("app/", "^[[:^digit:]]+42", true),
        ];
        foreach (var (page, receive, up) in cases)
        {
            using var lwp = Process.Start("perl",
                ["-MLWP::UserAgent", "-e", Lwp, $"http://{nginx.EndPoint}/{page}", $"{nginx.EndPoint.Address}", receive]);
            var outcome = await LdirectordAsync(nginx.EndPoint, "service=http", $"request=\"{page}\"", $"receive=\"{receive}\"");
            await lwp.WaitForExitAsync();
            Assert.Equal((page, receive, up, up), (page, receive, lwp.ExitCode == 0, outcome.Ok));
        }
    }

    [ServerFact("nginx")]
    public async Task A_redirect_never_leaves_the_checked_server()
    {
        var check = new HealthCheck { Service = "http", Redirects = 2, Receive = "alive", VirtualHost = "www.invalid" };
        await nginx.PassesAsync(check with { Request = "/app" }, "http 200");
        await nginx.PassesAsync(check with { Request = "/to-tls" }, "http 200");
        await nginx.PassesAsync(check with { Request = "/to-public-port" }, "http 200");
        await nginx.PassesAsync(check with { Request = "/elsewhere", Statuses = "302", Receive = null }, "http 302");
        await nginx.FailsAsync(check with { Request = "/elsewhere" }, "redirect to another server: http://elsewhere.invalid/");
        await nginx.FailsAsync(check with { Request = "/loop" }, "more than 2 redirects");
    }

    [ServerFact("nginx")]
    public async Task Keepalived_statuses_negation_and_check_address_hold()
    {
        (string Url, bool Up)[] cases =
        [
            ("path /private\nstatus_code 200 302 401", true), ("path /loop\nstatus_code 300-399", true),
                ("path /app/\nstatus_code 302", false),
            ("path /maintenance\nregex_no_match\nregex MAINTENANCE", false), ("path /app/\nregex MAINTENANCE\nregex_no_match", true),
            ("path /missing\nregex MAINTENANCE\nregex_no_match", false),
                ("path /app/\nregex ALIVE\nregex_options caseless", true), ("path /app", false),
        ];
        foreach (var (url, up) in cases)
            Assert.Equal((url, up), (url, (await KeepalivedAsync(nginx.EndPoint, "HTTP_GET", $"url {{\n{url}\n}}")).Ok));
    }

    [ServerFact("knotd")]
    public async Task Keepalived_dns_judges_by_the_response_code_alone()
    {
        Assert.True((await KeepalivedAsync(knot.EndPoint, "DNS_CHECK", "name test")).Ok);
        Assert.True((await KeepalivedAsync(knot.EndPoint, "DNS_CHECK", "name empty.test\ntype mx")).Ok);
        Assert.Equal("NXDOMAIN", (await KeepalivedAsync(knot.EndPoint, "DNS_CHECK", "name missing.test")).Detail.ToString());
        Assert.Equal("REFUSED", (await KeepalivedAsync(knot.EndPoint, "DNS_CHECK", "")).Detail.ToString());
    }

    [ServerFact("knotd")]
    public async Task Ldirectord_asks_dns_over_the_protocol_of_the_service()
    {
        string[] lines = ["service=dns", "request=\"www.test\"", "receive=\"203.0.113.9\""];
        Assert.True((await LdirectordAsync(knot.EndPoint, [.. lines, "protocol=tcp"])).Ok);
        Assert.True((await LdirectordAsync(knot.EndPoint, [.. lines, "protocol=udp"])).Ok);
        // nginx listens on TCP only.
        Assert.NotEqual("connection refused", (await LdirectordAsync(nginx.EndPoint, [.. lines, "protocol=tcp", "negotiatetimeout=1"]))
            .Detail.ToString());
        Assert.Equal("connection refused", (await LdirectordAsync(nginx.EndPoint, [.. lines, "protocol=udp"])).Detail.ToString());
    }

    [Fact]
    public async Task Ldirectord_simpletcp_closes_its_sending_side_and_matches_line_by_line()
    {
        using var listener = new TcpListener(Loopback.Next(), 2000);
        listener.Start();
        var check = LdirectordAsync((IPEndPoint)listener.LocalEndpoint, "service=simpletcp", "request=\"ping\"", "receive=\"^got ping$\"");
        using var client = await listener.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"hello\ngot {await reader.ReadToEndAsync()}\nbye\n"));
        Assert.Equal("answered", (await check).Detail.ToString());
    }

    [Fact]
    public async Task Ldirectord_simpletcp_sends_a_datagram_for_a_udp_service()
    {
        using var server = new UdpClient(new IPEndPoint(Loopback.Next(), 2000));
        var check = LdirectordAsync((IPEndPoint)server.Client.LocalEndPoint!, "protocol=udp",
            "service=simpletcp", "request=\"a\"", "receive=\"a\"");
        var question = await server.ReceiveAsync().WaitAsync(TimeSpan.FromSeconds(30));
        await server.SendAsync(question.Buffer, question.RemoteEndPoint);
        Assert.True((await check).Ok);
    }

    private static Task<CheckOutcome> LdirectordAsync(IPEndPoint server, params string[] lines) =>
        RunAsync("ldirectord.cf", $"virtual=192.0.2.1:80\n\treal={server} masq\n\t{string.Join("\n\t", lines)}\n");

    // Nothing listens on the real server's own address.
    private static Task<CheckOutcome> KeepalivedAsync(IPEndPoint server, string checker, string lines) => RunAsync("keepalived.conf", $$"""
        virtual_server 192.0.2.1 80 {
            real_server {{Loopback.Next()}} 80 {
                {{checker}} {
                    connect_ip {{server.Address}}
                    connect_port {{server.Port}}
                    {{lines}}
                }
            }
        }
        """);

    private static Task<CheckOutcome> RunAsync(string file, string text)
    {
        var report = Importer.Read(new ImportRequest { Name = "c", Files = [new ImportFile(file, Encoding.UTF8.GetBytes(text))] });
        Assert.DoesNotContain(report.Lines, l => l.Outcome is ImportOutcome.Error);
        var service = report.Topology!.VirtualServices[0];
        return CheckRunner.RunAsync(new CheckTarget(service, service.RealServers[0]), negotiate: true,
            TimeProvider.System, CancellationToken.None);
    }
}
