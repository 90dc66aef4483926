using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

public sealed class WebTests(Nginx nginx, Tinyproxy tinyproxy) : IClassFixture<Nginx>, IClassFixture<Tinyproxy>
{
    private static readonly HealthCheck Page = new() { Service = "http", Request = "lvs_testpage.html", Receive = "test Page", VirtualHost = Authority.Name };

    private static readonly HealthCheck Secure = Page with { Service = "https" };

    [ServerFact("nginx")]
    public async Task Http_asks_for_the_page_of_the_virtual_host_and_matches_it()
    {
        await nginx.PassesAsync(Page, "http 200");
        await nginx.PassesAsync(Page with { Method = "HEAD", Receive = null }, "http 200");
        await nginx.PassesAsync(Page with { Request = "/private", Login = "probe", Password = "x", Receive = "^secret$" }, "http 200");
        await nginx.PassesAsync(Page with { Request = "/chunks" }, "http 200"); // chunked
        await nginx.PassesAsync(Page with { Request = "/large", Receive = "^xxx" }, "http 200"); // longer than what is read
        await nginx.FailsAsync(Page with { Request = "/large", Receive = "end$" }, "does not match");
        await nginx.FailsAsync(Page with { Receive = "another" }, "does not match");
        await nginx.FailsAsync(Page with { VirtualHost = null }, "http 404");
        await nginx.FailsAsync(Page with { Request = "/moved" }, "http 302");
        await nginx.FailsAsync(Page, "http 400", Nginx.Tls);
    }

    [ServerFact("nginx")]
    public async Task Https_looks_at_certificates_when_it_is_told_to()
    {
        await nginx.PassesAsync(Secure, "http 200", Nginx.Tls);
        await nginx.PassesAsync(Secure with { VerifyCertificate = true }, "http 200", Nginx.Tls);
        await nginx.FailsAsync(Secure with { VerifyCertificate = true, VirtualHost = "another.net" }, "for another name", Nginx.Tls);
        await nginx.PassesAsync(Secure, "http 200", Nginx.SignedByItself);
        await nginx.FailsAsync(Secure with { VerifyCertificate = true }, "not trusted", Nginx.SignedByItself);
        await nginx.FailsAsync(Secure with { VerifyCertificate = true }, "has expired", Nginx.Expired);
        await nginx.FailsAsync(Secure, "TLS handshake failed");
        var ends = (await nginx.AskAsync(Secure, Nginx.Tls)).Certificate?.Ends;
        Assert.Equal(5, Math.Round((ends!.Value - DateTimeOffset.UtcNow).TotalDays));
    }

    [ServerFact("nginx")]
    public async Task Simpletcp_sends_what_it_is_told_and_reads_until_it_matches()
    {
        var check = new HealthCheck { Service = "simpletcp", Request = $"GET /lvs_testpage.html HTTP/1.0\\r\\nHost: {Authority.Name}\\r\\n\\r\\n" };
        await nginx.PassesAsync(check with { Receive = "test Page" }, "answered");
        await nginx.FailsAsync(check with { Receive = "another" }, "no matching answer");
    }

    [ServerFact("tinyproxy")]
    public async Task A_proxy_is_asked_for_a_page_of_another_server()
    {
        await tinyproxy.PassesAsync(Page with { Service = "http_proxy", Request = $"http://{nginx.EndPoint}/proxied" }, "http 200");
        await tinyproxy.FailsAsync(Page with { Service = "http_proxy", Request = $"http://{nginx.EndPoint}/missing" }, "http 404");
    }
}
