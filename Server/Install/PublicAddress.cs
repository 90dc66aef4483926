using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Connections.Features;

namespace ClusterPortal.Server.Install;

/// <summary>The portal as other machines see it, which may be through a reverse proxy.</summary>
public sealed class PublicAddress(IConfiguration configuration, PortalCertificate certificate)
{
    /// <value>With the path prefix. Null: not configured.</value>
    public string? Url => Configured is { } url ? url + (PathOfUrl.Length == 0 ? PathBase : "") : null;

    /// <value>The path prefix, such as <c>/ha</c>; empty for none.</value>
    public string PathBase => configuration["PathBase"]?.Trim('/') is { Length: > 0 } path ? "/" + path : PathOfUrl;

    /// <value>Null: there is nothing to pin.</value>
    public string? Fingerprint => configuration["PublicFingerprint"] switch
    {
        null or "" => certificate.Fingerprint,
        PortalFingerprint.None => null,
        var configured => configured,
    };

    private string? Configured => configuration["PublicUrl"] is { Length: > 0 } url ? url.TrimEnd('/') : null;

    private string PathOfUrl => Uri.TryCreate(Configured, UriKind.Absolute, out var url) ? url.AbsolutePath.TrimEnd('/') : "";

    /// <summary>The public URL, or else the one that this request used. It has no trailing slash.</summary>
    public string UrlFor(HttpRequest request)
    {
        // Other machines cannot use the name by which a local command has come through a Unix socket.
        var socket = request.HttpContext.Features.Get<IConnectionSocketFeature>()?.Socket;
        if (socket?.AddressFamily == AddressFamily.Unix && request.Host.Value == "localhost")
            return LinkUrl();
        return Url ?? $"{request.Scheme}://{request.Host}{request.PathBase}";
    }

    /// <summary>Loads or generates the certificate, and checks the settings.</summary>
    /// <returns>Why the portal cannot start; null if it can.</returns>
    public string? Prepare()
    {
        if (Configured is { } url && !(Uri.TryCreate(url, UriKind.Absolute, out var parsed)
            && parsed is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" }))
            return "The setting PublicUrl must be a URL such as https://portal.example:5443. Correct or remove it.";
        if (PathOfUrl.Length > 0 && PathOfUrl != PathBase)
            return $"The setting PathBase is {PathBase}, but the path of PublicUrl is {PathOfUrl}. Make them equal, or remove PathBase.";
        if (!PathBase.Split('/').Skip(1).All(IsSegment) || PathBase.ToUpperInvariant() is "/API" or "/API/V1" or "/HUBS" or "/INSTALL")
        {
            return $"{PathBase} cannot be the path prefix. Set PathBase, or the path of PublicUrl, to a path such as /ha: "
                + "letters, digits and - . _ ~ between slashes, and not /api, /hubs or /install.";
        }

        try
        {
            _ = certificate.Fingerprint;
            return Fingerprint is null || PortalFingerprint.IsValid(Fingerprint) ? null
                : "The setting PublicFingerprint must be \"none\", or sha256// and 44 characters of base64. Correct or remove it.";
        }
        catch (InvalidOperationException e)
        {
            return e.Message;
        }
    }

    /// <summary>For a link that is printed outside of any request.</summary>
    public string LinkUrl()
    {
        var first = configuration["urls"]?.Split(';')[0].Trim() ?? "http://localhost:5080";
        if (Url is not null || !first.Contains("://", StringComparison.Ordinal)
            || BindingAddress.Parse(first) is not { Host: "*" or "+" or "0.0.0.0" or "[::]" } any)
            return Url ?? first.TrimEnd('/') + PathBase;
        var host = GeneratedCertificate.OwnAddresses().FirstOrDefault() switch
        {
            null => Dns.GetHostName(),
            { AddressFamily: AddressFamily.InterNetworkV6 } address => $"[{address}]",
            var address => address.ToString(),
        };
        return FormattableString.Invariant($"{any.Scheme}://{host}:{any.Port}{PathBase}");
    }

    private static bool IsSegment(string text) =>
        text is not ("" or "." or "..") && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_' or '~');
}
