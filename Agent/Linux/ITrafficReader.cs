using System.Net;

namespace ClusterPortal.Agent.Linux;

/// <summary>Reads what the kernel knows about a VIP's clients. It sends no packet and inspects none. For one thread.</summary>
public interface ITrafficReader : IDisposable
{
    /// <summary>A sample of the TCP connections to these addresses that are open, or have ended since the last call.</summary>
    /// <param name="balanced">Also those that IPVS forwards.</param>
    IReadOnlyList<ClientConnection> Connections(IReadOnlySet<IPAddress> vips, bool balanced);

    /// <summary>The routes of all tables; null: there are too many to read so often, as on a BGP router.</summary>
    IReadOnlyList<HostRoute>? Routes();
}

public sealed record ClientConnection(IPEndPoint Vip, IPEndPoint Client, ConnectionProgress Progress)
{
    /// <value>It was opened after the previous sample.</value>
    public bool IsNew { get; init; }

    /// <value>How many connections it stands for.</value>
    public int Weight { get; init; } = 1;

    /// <value>The bytes that the client has acknowledged. IPVS does not count them.</value>
    public ulong Delivered { get; init; }

    public ServiceResponse Response { get; init; }

    /// <value>The client has sent a request, and has closed its end without any answer.</value>
    public bool IsAbandoned { get; init; }

    /// <value>The real server that IPVS has chosen. Null: a socket of this host has the connection.</value>
    public IPEndPoint? RealServer { get; init; }
}

/// <summary>What the program behind an open connection does for its client.</summary>
public enum ServiceResponse
{
    /// <summary>No program has accepted the connection, or it has ended.</summary>
    None,

    /// <summary>The client has asked for nothing that is still unanswered, or only a moment ago.</summary>
    Idle,

    /// <summary>The program has just sent data.</summary>
    Answering,

    /// <summary>The client has sent data or closed its end, and the program has not reacted.</summary>
    Overdue,
}

public enum ConnectionProgress
{
    /// <summary>The server has sent nothing, or the connection was reset.</summary>
    Idle,

    /// <summary>
    /// A socket of this host is in SYN_RECV. Either the handshake is unfinished, or the client is idle and the server defers its accept
    /// until a request arrives, as Apache does.
    /// </summary>
    Opening,

    /// <summary>The client has not completed the handshake with a real server, or has not acknowledged the first data.</summary>
    Unconfirmed,

    /// <summary>The client acknowledges nothing despite retransmissions, or has given up on a request without an answer.</summary>
    Stalled,

    /// <summary>The client has acknowledged data, or completed the handshake with a real server.</summary>
    Completed,
}

/// <param name="Source">The preferred source address.</param>
/// <param name="Blocks">A blackhole, unreachable or prohibit route of the main table.</param>
public sealed record HostRoute(IPNetwork Network, IPAddress? Gateway, IPAddress? Source, bool Blocks);
