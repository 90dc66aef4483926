using System.Net;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Client.Shell.Errors;

namespace ClusterPortal.Client.Shell.Portal;

/// <summary>Turns a portal address, <c>http(s)://host[:port]</c> or <c>unix:/path</c>, into an HTTP client.</summary>
internal static class PortalTransport
{
    private const int LongestAnswer = 256 * 1024 * 1024;
    private const int LongestSocketPath = 107; // sockaddr_un.sun_path, unix(7)

    public static HttpClient Open(Login login, PortalTrust trust)
    {
        var socket = login.Url.StartsWith("unix:/", StringComparison.Ordinal) ? login.Url["unix:".Length..] : null;
        if (!Uri.TryCreate(socket is null ? login.Url + "/api/v1/" : "http://localhost/api/v1/", UriKind.Absolute, out var root)
            || root is not { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" }
            || Encoding.UTF8.GetByteCount(socket ?? "") > LongestSocketPath)
        {
            // Not quoted: it may hold a password or a sign-in link.
            throw new CliException(ExitCode.Usage, "The portal's address is not valid. Write it as https://HOST:PORT or unix:/PATH.");
        }

        if (root.Scheme != "https" && (login.Fingerprint ?? login.CaFile) is not null)
            throw new CliException(ExitCode.Usage, $"A fingerprint or CA cannot verify {login.Url}. Use the portal's https:// address.");
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = !root.IsLoopback,
            ConnectTimeout = TimeSpan.FromSeconds(30),
            SslOptions = trust.Options(),
            RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8, // for the reason of a change
            ConnectCallback = (context, cancel) =>
                ConnectAsync(socket is null ? context.DnsEndPoint : new UnixDomainSocketEndPoint(socket), cancel),
        };
        return new HttpClient(handler)
        {
            BaseAddress = root,
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = LongestAnswer,
            DefaultRequestHeaders = { Authorization = new("Bearer", login.Token) },
        };
    }

    private static async ValueTask<Stream> ConnectAsync(EndPoint peer, CancellationToken cancel)
    {
        if (peer is UnixDomainSocketEndPoint && !File.Exists(peer.ToString()))
            throw new IOException("There is no such socket");
        var socket = peer is UnixDomainSocketEndPoint
            ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) : Tcp();
        try
        {
            await socket.ConnectAsync(peer, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // An event stream may be silent for hours. Keepalives notice within 25 s that the portal's machine is gone.
    private static Socket Tcp()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, optionValue: true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 10);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
        return socket;
    }
}
