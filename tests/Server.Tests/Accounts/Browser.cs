using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using ClusterPortal.Server.Tests.Contract;

namespace ClusterPortal.Server.Tests.Accounts;

/// <summary>A client with cookies that follows no redirect by itself. It can come from any address of loopback.</summary>
public sealed partial class Browser : IDisposable
{
    public const string Password = "a long sentence is a good password";

    public Browser(Uri portal, string from = "127.0.0.1")
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            CookieContainer = Cookies,
            ConnectCallback = async (context, cancellationToken) =>
            {
                var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                socket.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
                await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };
        Http = new HttpClient(new DescribedResponses(handler)) { BaseAddress = portal };
        Http.DefaultRequestHeaders.Add("X-Requested-With", "ClusterPortal");
    }

    public CookieContainer Cookies { get; } = new();

    public HttpClient Http { get; }

    public async Task<HttpStatusCode> StatusAsync(string path)
    {
        using var answer = await Http.GetAsync(path);
        return answer.StatusCode;
    }

    public async Task<HttpStatusCode> SignInAsync(string name, string password = Password)
    {
        using var answer = await Http.PostAsJsonAsync("api/v1/sign-in", new { name, password });
        return answer.StatusCode;
    }

    /// <summary>Presses the button of a one-time link, and returns where that leads.</summary>
    public Task<string> UseLinkAsync(string link) =>
        SubmitAsync("sign-in", "account/once", "once", link[(link.IndexOf('=', StringComparison.Ordinal) + 1)..]);

    public Task<string> SubmitAsync(string page, string action, string field, string value) =>
        SubmitAsync(page, action, new Dictionary<string, string>(StringComparer.Ordinal) { [field] = value });

    public async Task<string> SubmitAsync(string page, string action, IDictionary<string, string> fields)
    {
        using var form = new FormUrlEncodedContent(new Dictionary<string, string>(fields, StringComparer.Ordinal)
        {
            ["__RequestVerificationToken"] = FormToken().Match(await Http.GetStringAsync(page)).Groups["token"].Value,
        });
        using var answer = await Http.PostAsync(action, form);
        Assert.Equal(HttpStatusCode.Redirect, answer.StatusCode);
        return answer.Headers.Location!.OriginalString;
    }

    /// <summary>Another client with the cookies that this one has now.</summary>
    public Browser Copy(Uri portal)
    {
        var copy = new Browser(portal);
        foreach (var cookie in Cookies.GetAllCookies().AsEnumerable())
            copy.Cookies.Add(new Cookie(cookie.Name, cookie.Value, cookie.Path, cookie.Domain));
        return copy;
    }

    public void Dispose() => Http.Dispose();

    [GeneratedRegex("name=\"__RequestVerificationToken\" value=\"(?<token>[^\"]+)\"", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex FormToken();
}
