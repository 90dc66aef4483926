using System.Net;
using System.Net.Sockets;
using ClusterPortal.Server.Hosting;
using ClusterPortal.Server.Install;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Proxy;

/// <summary>What a handler sees of a request from 127.0.0.9 under each setting. The end-to-end tests have the real nginx.</summary>
public sealed class ForwardingTests
{
    [Theory]
    [InlineData("", "198.51.100.7", "198.51.100.7 https://portal.example:8443")]
    [InlineData("", "203.0.113.1, 198.51.100.7", "198.51.100.7 https://portal.example:8443")]
    [InlineData("127.0.0.9, 10.0.0.0/8", "203.0.113.1, 198.51.100.7, 10.1.1.1", "198.51.100.7 https://portal.example:8443")]
    [InlineData("127.0.0.9;2001:db8::/32", "2001:db9::1, 2001:db8::2", "2001:db9::1 https://portal.example:8443")]
    [InlineData("127.0.0.8", "198.51.100.7", "127.0.0.9 http://direct")]
    [InlineData("none", "198.51.100.7", "127.0.0.9 http://direct")]
    public async Task Only_trusted_proxies_speak_for_a_client(string trusted, string chain, string seen)
    {
        await using var app = await StartAsync($"TrustedProxies={trusted}");
        using var client = Client(app);
        client.DefaultRequestHeaders.Add("X-Forwarded-For", chain);
        client.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");
        client.DefaultRequestHeaders.Add("X-Forwarded-Host", "portal.example:8443");
        using var answer = await client.GetAsync("/page");
        Assert.Equal(seen, await answer.Content.ReadAsStringAsync());
        Assert.Equal(seen.Contains("https"), answer.Headers.GetValues("Set-Cookie").Single().Contains("secure"));
    }

    [Theory]
    [InlineData("PathBase=ha/", "/ha/page", "http://direct/ha", "/ha")]
    [InlineData("PathBase=/ha", "/page", "http://direct/ha", "/ha")]
    [InlineData("PathBase=/pa", "/page", "http://direct/pa", "/pa")]
    [InlineData("PublicUrl=https://portal.example/ops/ha/", "/ops/ha/page", "https://portal.example/ops/ha", "/ops/ha")]
    [InlineData("PublicUrl=https://portal.example PathBase=/ha", "/ha/page", "https://portal.example/ha", "/ha")]
    [InlineData("PublicUrl=https://portal.example/ha PathBase=/ha", "/page", "https://portal.example/ha", "/ha")]
    public async Task The_prefix_is_optional_in_requests_and_always_in_answers(string settings, string path, string url, string prefix)
    {
        await using var app = await StartAsync(settings.Split(' '));
        using var client = Client(app);
        using var answer = await client.GetAsync(path);
        Assert.Equal($"127.0.0.9 {url}", await answer.Content.ReadAsStringAsync());
        Assert.Equal(prefix + "/next", answer.Headers.Location!.OriginalString);
        Assert.EndsWith($"path={prefix}", answer.Headers.GetValues("Set-Cookie").Single());
    }

    [Theory]
    [InlineData("TrustedProxies=proxy.example", "\"proxy.example\"")]
    [InlineData("TrustedProxies=::1,10.1", "\"10.1\"")]
    [InlineData("TrustedProxies=10.0.0.0/33", "\"10.0.0.0/33\"")]
    [InlineData("TrustedProxies:0=*", "\"*\"")]
    [InlineData("PathBase=https://portal.example/ha", "such as /ha")]
    [InlineData("PathBase=/a/../b", "such as /ha")]
    [InlineData("PathBase=/api", "such as /ha")]
    [InlineData("PublicUrl=https://portal.example/a%20b", "such as /ha")]
    [InlineData("PublicUrl=https://portal.example/a PathBase=/b", "Make them equal")]
    public async Task A_bad_setting_is_explained(string settings, string problem)
    {
        await using var app = Build(settings.Split(' '));
        Assert.Contains(problem, new TrustedProxies(app.Configuration).Problem ?? app.Services.GetRequiredService<PublicAddress>().Prepare());
    }

    private static WebApplication Build(string[] settings)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Configuration.AddCommandLine(settings);
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddSingleton(TimeProvider.System).AddSingleton<PortalCertificate>().AddSingleton<PublicAddress>();
        return builder.Build();
    }

    private static async Task<WebApplication> StartAsync(params string[] settings)
    {
        var app = Build(settings);
        new TrustedProxies(app.Configuration).Use(app);
        app.UsePathPrefix();
        app.UseRouting();
        app.MapGet("/page", (HttpContext http, PublicAddress address) =>
        {
            http.Response.Headers.Location = "/next";
            http.Response.Cookies.Append("name", "value");
            return $"{http.Connection.RemoteIpAddress} {address.UrlFor(http.Request)}";
        });
        await app.StartAsync();
        return app;
    }

    private static HttpClient Client(WebApplication app) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectCallback = async (_, cancellationToken) =>
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(IPEndPoint.Parse("127.0.0.9:0"));
            await socket.ConnectAsync(IPAddress.Loopback, new Uri(app.Urls.Single()).Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        },
    })
    {
        BaseAddress = new Uri("http://direct"),
    };
}
