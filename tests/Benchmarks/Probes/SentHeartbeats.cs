using System.Globalization;
using ClusterPortal.Agent.Core.Wire;

namespace ClusterPortal.Benchmarks.Probes;

/// <summary>Counts the heartbeats that a host sends, with an nftables table that exists only meanwhile.</summary>
internal static class SentHeartbeats
{
    /// <summary>The members' other messages use the same port, so this tests the first byte of the body (docs/dev/wire.md).</summary>
    public static readonly string OfAgents =
        $"udp dport 694 @th,{8 * (UdpHeaderLength + PacketSeal.HeaderLength)},8 {HeartbeatCodec.Version}";

    public const string OfKeepalived = "ip protocol vrrp";

    private const int UdpHeaderLength = 8;
    private const int Seconds = 10;

    /// <summary>The shell line to run on the host.</summary>
    public static string Count(string match) =>
        "nft 'add table ip sent; add chain ip sent out { type filter hook output priority 0; }; "
        + $"add rule ip sent out {match} counter' && sleep {Seconds} && nft list table ip sent && nft delete table ip sent";

    public static double PerSecond(string output) =>
        double.Parse(output.Split("packets ")[1].Split(' ')[0], CultureInfo.InvariantCulture) / Seconds;
}
