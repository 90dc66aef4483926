using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>What the owner's kernel shows about the latest TCP connections of clients to one port of a VIP.</summary>
/// <param name="Group">The group that holds the VIP.</param>
/// <param name="Address">The VIP.</param>
/// <param name="Port">The TCP port. 0: the ports that no check or virtual service names.</param>
public sealed record TrafficReport(string Group, string Address, int Port)
{
    /// <value>The real server, as address:port, if this entry is only about its clients. Null: it is about all clients of the port.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RealServer { get; init; }

    /// <value>New connections get an answer.</value>
    public bool Completes { get; init; }

    /// <value>Some get more than an error page would hold.</value>
    public bool Delivers { get; init; }

    /// <value>Many hang in the handshake or in retransmissions, or their clients give up.</value>
    public bool Stalls { get; init; }

    /// <value>True: many clients have sent a request and given up, and no client gets an answer. Otherwise null.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Unanswered { get; init; }

    /// <value>The network of the latest clients behind a router, if the owner has lost its route to all of them.</value>
    public string? LostRoute { get; init; }
}

/// <summary>One route of a node that may hold a VIP.</summary>
/// <param name="Network">The destination, such as <c>0.0.0.0/0</c>.</param>
/// <param name="Gateway">The next hop; null: it has none.</param>
public sealed record RouteReport(string Network, string? Gateway)
{
    /// <value>A blackhole, unreachable or prohibit route.</value>
    public bool Blocks { get; init; }

    /// <value>A VIP's next owner needs it too: it is a default route or has led to clients, and it does not move with a group.</value>
    public bool IsNeeded { get; init; }

    /// <value>The first VIP whose clients this node has answered over it.</value>
    public string? UsedBy { get; init; }
}
