using System.Net;
using System.Net.Sockets;
using System.Security.Claims;
using ClusterPortal.Server.Data;
using Microsoft.AspNetCore.Authorization;

namespace ClusterPortal.Server.Access;

/// <summary>Where a request comes from.</summary>
public static class Callers
{
    /// <summary>Everybody behind the Unix socket is "local".</summary>
    public static string AddressOf(HttpContext http)
    {
        return http.Connection.RemoteIpAddress is { } address
            ? (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString()
            : "local";
    }

    /// <summary>What limits count by. One IPv6 host can use a whole /64, so that is one place.</summary>
    public static string PlaceOf(string address)
    {
        if (!IPAddress.TryParse(address, out var parsed) || parsed.AddressFamily != AddressFamily.InterNetworkV6)
            return address;
        return Convert.ToHexString(parsed.GetAddressBytes().AsSpan(0, 8));
    }

    /// <summary>Null: not an API token.</summary>
    public static Guid? TokenIdOf(ClaimsPrincipal user)
    {
        return user.Identity?.AuthenticationType == ApiTokenAuthentication.SchemeName
            ? Guid.Parse(user.FindFirstValue(ClaimTypes.NameIdentifier)!)
            : null;
    }

    public static AuditOrigin OriginOf(HttpContext http)
    {
        return http.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is null
            ? new(http.User.Identity?.Name, AddressOf(http), TokenIdOf(http.User))
            : new(Who: null, AddressOf(http), TokenId: null);
    }
}
