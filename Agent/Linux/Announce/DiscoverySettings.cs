using System.Globalization;
using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Linux.Announce;

/// <summary>The settings of an interface that the kernel's own neighbour discovery packets show (net/ipv6/ndisc.c).</summary>
/// <param name="IsRouter">
/// It forwards IPv6. A client drops its default route when its router advertises itself without the flag (RFC 4861 §7.2.5).
/// </param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct DiscoverySettings(bool IsRouter, byte TrafficClass)
{
    /// <summary>Never kept: an operator or a notify hook may switch forwarding at any time.</summary>
    public static DiscoverySettings Read(ISettings settings, string interfaceName) => new(
        settings.Read($"net/ipv6/conf/{interfaceName}/forwarding") is not (null or "0"),
        byte.TryParse(settings.Read($"net/ipv6/conf/{interfaceName}/ndisc_tclass"), CultureInfo.InvariantCulture, out var value)
            ? value
            : default);
}
