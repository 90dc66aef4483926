namespace ClusterPortal.Agent.Core.Model;

/// <summary>The host's interfaces that carry heartbeats or clients, or have an address. Given at the start and at each change.</summary>
public sealed record LinksChanged(IReadOnlyList<HostLink> Links) : NodeInput;

/// <param name="Carrier">It exists, is up and has a carrier.</param>
/// <param name="Heartbeats">A heartbeat path uses it.</param>
/// <param name="Clients">A VIP or route of some group uses it, whether or not that tracks its carrier.</param>
public sealed record HostLink(string Name, bool Carrier, bool Heartbeats, bool Clients);
