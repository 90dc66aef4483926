namespace ClusterPortal.Shared.Topology;

/// <summary>How long IPVS remembers a connection without packets (ipvsadm --set). One that is not set stays as the kernel has it.</summary>
public sealed record IdleTimeouts
{
    /// <summary>The kernel refuses more than INT_MAX / HZ (ip_vs_set_timeout), and HZ is at most 1,000.</summary>
    internal const int MaxSeconds = int.MaxValue / 1_000;

    public static IdleTimeouts None { get; } = new();

    public int? TcpSeconds { get; init; }

    public int? TcpFinSeconds { get; init; }

    public int? UdpSeconds { get; init; }

    /// <summary>
    /// The timeouts of a node with these directors. A kernel has one set for all services, so the longest value wins: it ends no
    /// connection earlier than its own director declares.
    /// </summary>
    public static IdleTimeouts Of(IEnumerable<DirectorResource> directors)
    {
        var declared = directors.Select(director => director.Timeouts).OfType<IdleTimeouts>().ToList();
        return new IdleTimeouts
        {
            TcpSeconds = declared.Max(timeouts => timeouts.TcpSeconds),
            TcpFinSeconds = declared.Max(timeouts => timeouts.TcpFinSeconds),
            UdpSeconds = declared.Max(timeouts => timeouts.UdpSeconds),
        };
    }

    public static IdleTimeouts Of(ClusterTopology topology) =>
        Of(topology.Groups.SelectMany(group => group.Resources).OfType<DirectorResource>());

    /// <summary>The three timeouts in the order of ipvsadm --set.</summary>
    internal IReadOnlyList<IdleTimeout> Each() =>
        [new("tcpSeconds", "tcp", TcpSeconds), new("tcpFinSeconds", "tcpfin", TcpFinSeconds), new("udpSeconds", "udp", UdpSeconds)];
}

/// <param name="Field">Its name in a topology.</param>
/// <param name="Word">Its name in ipvsadm and keepalived.</param>
/// <param name="Seconds">Null if it is not set.</param>
internal sealed record IdleTimeout(string Field, string Word, int? Seconds);
