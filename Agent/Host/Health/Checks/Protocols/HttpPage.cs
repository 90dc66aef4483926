using System.Net;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>One request of an http check. Whatever its URL names, the connection goes to the address of the checked server.</summary>
/// <param name="Scheme">Of the URL: http or https.</param>
/// <param name="Host">The Host header.</param>
/// <param name="Path">What the request line asks for; through a proxy the whole URL.</param>
/// <param name="Port">Where the connection goes.</param>
internal sealed record HttpPage(string Scheme, string Host, string Path, int Port, bool Proxy)
{
    public bool Tls => !Proxy && Scheme == Uri.UriSchemeHttps;

    public static HttpPage First(CheckTarget target, bool tls, bool proxy)
    {
        var (check, server) = (target.Check, target.Server);
        var asked = check.Request ?? "";
        // A proxy is asked for a whole URI (RFC 9112, 3.2.2).
        if (proxy && Uri.TryCreate(asked, UriKind.Absolute, out var url))
            return new HttpPage(url.Scheme, check.VirtualHost ?? url.Authority, url.AbsoluteUri, server.Port, Proxy: true);
        var endpoint = server.ToString();
        var host = check.VirtualHost ?? (check.OmitHostPort is true ? endpoint[..endpoint.LastIndexOf(':')] : endpoint);
        return new HttpPage(tls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp, host, "/" + asked.TrimStart('/'), server.Port, Proxy: false);
    }

    /// <summary>Where a Location header leads.</summary>
    /// <exception cref="CheckFailedException">To another server, whose answer would say nothing about this one.</exception>
    public HttpPage Follow(string location, CheckTarget target)
    {
        if (!Uri.TryCreate(Proxy ? Path : $"{Scheme}://{Host}{Path}", UriKind.Absolute, out var here)
            || !Uri.TryCreate(here, location, out var next) || next.Scheme is not ("http" or "https") || !IsSameServer(here, next, target))
        {
            throw new CheckFailedException($"redirect to another server: {CheckOutcome.Readable(location)}");
        }

        if (Proxy)
            return this with { Scheme = next.Scheme, Host = next.Authority, Path = next.GetLeftPart(UriPartial.Query) };
        // A server behind NAT names the port that clients use, or the one in the Host header, and not its own.
        var samePort = next.Scheme == Scheme && (next.Port == here.Port || next.Port == target.VirtualPort);
        return new HttpPage(next.Scheme, next.Authority, next.PathAndQuery, samePort ? Port : next.Port, Proxy: false);
    }

    private bool IsSameServer(Uri here, Uri next, CheckTarget target) =>
        next.Host == here.Host || next.Host.Equals(target.Check.VirtualHost, StringComparison.OrdinalIgnoreCase)
        || (!Proxy && IPAddress.TryParse(next.Host, out var address)
            && (address.Equals(target.Server.Address) || (IPAddress.TryParse(target.VirtualAddress, out var vip) && address.Equals(vip))));
}
