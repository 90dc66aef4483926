using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>Which client of a virtual service is on which real server, as <c>ipvsadm -Lnc</c> shows it.</summary>
/// <param name="Nodes">The directors that were read: the group's owner, or each director of an active-active group.</param>
/// <param name="Connections">The entries that match the filter, in no particular order.</param>
/// <param name="Limit">The most entries that were asked for.</param>
/// <param name="End">Whether the list is complete, or why it was cut.</param>
/// <param name="Examined">How many entries of the kernel's table were read, including those of other services.</param>
public sealed record ConnectionList(
    IReadOnlyList<string> Nodes, IReadOnlyList<ConnectionEntry> Connections, int Limit, ConnectionListEnd End, long Examined)
{
    /// <summary>The verb of the agent's command.</summary>
    public const string Verb = "connections";
}

/// <summary>An entry of IPVS's connection table.</summary>
/// <param name="Protocol">TCP, UDP or SCTP; IP for the persistence entry of a firewall mark.</param>
/// <param name="Client">The client, as address:port. Port 0 marks the entry that keeps a persistent client on its server.</param>
/// <param name="Virtual">What the client connected to, as address:port.</param>
/// <param name="RealServer">The server that gets the packets, as address:port.</param>
/// <param name="State">IPVS's state, such as ESTABLISHED.</param>
/// <param name="ExpiresSeconds">When IPVS forgets the entry unless another packet arrives.</param>
public sealed record ConnectionEntry(string Protocol, string Client, string Virtual, string RealServer, string State, long ExpiresSeconds);

/// <summary>complete: no further entry matches. limit: more entries match. time: the table was too large to read to its end.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ConnectionListEnd>))]
public enum ConnectionListEnd
{
    [JsonStringEnumMemberName("complete")] Complete,
    [JsonStringEnumMemberName("limit")] Limit,
    [JsonStringEnumMemberName("time")] Time,
}

/// <summary>Selects entries of the connection table. A part that is not set selects all.</summary>
/// <param name="Client">An address, or a network such as 198.51.100.0/24.</param>
/// <param name="RealServer">Its name, node, address or address:port.</param>
/// <param name="State">One of <see cref="States"/>, in any case.</param>
/// <param name="Limit">The most entries to return.</param>
public sealed record ConnectionFilter(
    string? Client = null, string? RealServer = null, string? State = null, int Limit = ConnectionFilter.UsualLimit)
{
    public const int UsualLimit = 100;
    public const int MaxLimit = 1_000;

    /// <value>IPVS's names for the states of TCP, UDP, persistence entries and SCTP.</value>
    public static IReadOnlyList<string> States { get; } =
    [
        "ESTABLISHED", "SYN_RECV", "FIN_WAIT", "TIME_WAIT", "CLOSE", "CLOSE_WAIT", "LAST_ACK", "SYN_SENT", "SYNACK", "LISTEN", "UDP",
        "NONE", "ASSURED", "INIT1", "INIT", "COOKIE_SENT", "COOKIE_REPLIED", "COOKIE_WAIT", "COOKIE", "COOKIE_ECHOED", "SHUTDOWN_SENT",
        "SHUTDOWN_RECEIVED", "SHUTDOWN_ACK_SENT", "REJECTED", "CLOSED",
    ];
}
