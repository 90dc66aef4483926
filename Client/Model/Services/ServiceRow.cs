using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Services;

/// <summary>A virtual service as declared, joined with what the director that holds its address says.</summary>
/// <param name="Declared">Null: someone else put it into the table.</param>
/// <param name="Local">As ipvsadm prints it.</param>
/// <param name="Director">Who holds the address, or else whose table is shown; null: nobody.</param>
/// <param name="Kind">Where that table is.</param>
/// <param name="At">When the director read the counters; states and weights are as new as its last report.</param>
/// <param name="Fresh">It is recent enough to vouch for.</param>
public sealed record ServiceRow(
    string Name,
    VirtualService? Declared,
    string Protocol,
    string Local,
    string Scheduler,
    string Flags,
    string? Director,
    TableKind Kind,
    DateTimeOffset? At,
    bool Fresh,
    ServiceReport? Report,
    IReadOnlyList<ServerRow> Servers)
{
    /// <value>The demo's forwarder carries out that table.</value>
    public bool Forwarded { get; init; }

    /// <value>How old <see cref="At"/> may be before it is greyed.</value>
    public TimeSpan Bound => Fresh ? Freshness.CountersBound : Freshness.ReportBound;

    public string Icon => Declared?.Port == 443 ? "lock" : "split";

    /// <value>The forwarding methods of its servers: DR, NAT or TUN.</value>
    public IEnumerable<string> Methods => (Declared?.RealServers ?? []).Select(server => server.Forwarding).Distinct()
        .Select(method => method switch { ForwardingMethod.Masq => "NAT", ForwardingMethod.Ipip => "TUN", _ => "DR" });

    /// <value>For example <c>192.0.2.53:53 UDP, NAT</c>.</value>
    public string Summary => string.Join(", ", Methods.Prepend(Protocol == "TCP" ? Local : $"{Local} {Protocol}"));

    /// <summary>A server that the service no longer has goes by its address.</summary>
    public string TitleOf(string remote) => Servers.FirstOrDefault(server => server.Remote == remote)?.Title ?? remote;
}

/// <summary>A real server of a service.</summary>
/// <param name="Remote">address:port.</param>
/// <param name="Report">Its line in the table; null: not there.</param>
/// <param name="Check">The newest result; null: none yet.</param>
/// <param name="State">Word: up, failing, down, draining, drained, no-weight, out, idle, fallback, unknown.</param>
/// <param name="Grade">good, warn, bad or unknown.</param>
/// <param name="Why">Word: why it takes no new connections; null when it does.</param>
public sealed record ServerRow(
    string Remote,
    string Forward,
    int Weight,
    DestinationReport? Report,
    CheckReport? Check,
    string State,
    string Grade,
    string? Why)
{
    /// <value>The topology drains it, whatever its state.</value>
    public bool Drain { get; init; }

    /// <value>Its own name, or else that of the node with its address.</value>
    public string? Name { get; init; }

    /// <value>It takes no connections, and its node is out of service.</value>
    public bool IsOutOfService { get; init; }

    /// <value>The text for its state where there is no room for a reason.</value>
    public string StateKey => IsOutOfService ? "Node_out-of-service" : "Server_" + State;

    public string Title => Name ?? Remote;

    public bool IsDeclared => State is not ("foreign" or "fallback");

    /// <value>New connections a second.</value>
    public ulong Rate => Report?.Statistics?.ConnectionsPerSecond ?? 0;
}
