using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>A line that sets IPVS's idle timeouts.</summary>
internal sealed record TimeoutLine(SourceLine Line, IdleTimeouts Timeouts)
{
    /// <summary>In ipvsadm and keepalived, 0 leaves a timeout unchanged. Both accept more seconds than every kernel does.</summary>
    public static TimeoutLine Of(SourceLine line, long tcp, long tcpFin, long udp)
    {
        if (Math.Max(tcp, Math.Max(tcpFin, udp)) > IdleTimeouts.MaxSeconds)
            line.Warning(1, $"A timeout is shortened to {IdleTimeouts.MaxSeconds} s, the most that every kernel accepts.");
        return new(line, new IdleTimeouts { TcpSeconds = Seconds(tcp), TcpFinSeconds = Seconds(tcpFin), UdpSeconds = Seconds(udp) });
    }

    private static int? Seconds(long written) => written == 0 ? null : (int)Math.Min(written, IdleTimeouts.MaxSeconds);
}
