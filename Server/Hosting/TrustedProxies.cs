using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.HttpOverrides;
using IPNetwork = System.Net.IPNetwork;

namespace ClusterPortal.Server.Hosting;

/// <summary>The reverse proxies whose X-Forwarded headers give the client's address, scheme and host.</summary>
public sealed partial class TrustedProxies
{
    private const string Setting = "TrustedProxies";
    private const string Loopback = "127.0.0.0/8,::1";

    private readonly List<IPNetwork> _networks = [];
    private int _warned;

    public TrustedProxies(IConfiguration configuration)
    {
        var text = string.Join(',', configuration.GetSection(Setting).AsEnumerable().Select(entry => entry.Value)).Trim(',', ' ');
        if (text == "none")
            return;
        foreach (var entry in (text.Length > 0 ? text : Loopback).Split([',', ';', ' '], StringSplitOptions.RemoveEmptyEntries))
        {
            if (Parse(entry) is { } network)
                _networks.Add(network);
            else
                Problem ??= $"The setting {Setting} contains \"{entry}\". List addresses or networks, such as 192.0.2.10,10.0.0.0/24, or write none.";
        }
    }

    /// <value>Why the portal cannot start; null if it can.</value>
    public string? Problem { get; }

    public void Use(IApplicationBuilder app)
    {
        // With an empty list the framework would trust everybody.
        if (_networks.Count == 0)
            return;
        var options = new ForwardedHeadersOptions
        {
            ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto | ForwardedHeaders.XForwardedHost,
            ForwardLimit = null, // a chain is followed back to the first address that is not a trusted proxy
        };
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        _networks.ForEach(options.KnownIPNetworks.Add);
        app.UseForwardedHeaders(options);

        var log = app.ApplicationServices.GetRequiredService<ILogger<TrustedProxies>>();
        app.Use((http, next) =>
        {
            var headers = http.Request.Headers;
            if (headers.ContainsKey(options.ForwardedForHeaderName) && !headers.ContainsKey(options.OriginalForHeaderName)
                && http.Connection.RemoteIpAddress is { } peer && Interlocked.Exchange(ref _warned, 1) == 0)
                LogIgnored(log, peer.IsIPv4MappedToIPv6 ? peer.MapToIPv4() : peer);
            return next(http);
        });
    }

    private static IPNetwork? Parse(string entry)
    {
        var host = entry.Split('/')[0];
        // IPAddress also reads "10.1" and "010.0.0.1", which would trust an address that nobody meant.
        if (!IPAddress.TryParse(host, out var address) || (address.AddressFamily == AddressFamily.InterNetwork && address.ToString() != host))
            return null;
        return host == entry ? new IPNetwork(address, address.GetAddressBytes().Length * 8)
            : IPNetwork.TryParse(entry, out var network) ? network : null;
    }

    [LoggerMessage(LogLevel.Warning,
        "Ignoring the X-Forwarded headers from {Peer}. If that is your reverse proxy, add it to TrustedProxies. This is logged only once.")]
    private static partial void LogIgnored(ILogger log, IPAddress peer);
}
