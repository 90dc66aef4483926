using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

public enum LinkState
{
    Up,
    NoCarrier,
    Down,
    Missing,
}

/// <summary>Where a VIP belongs on this host, and the state of that interface.</summary>
/// <param name="Address">Null: no interface was found for it, and <paramref name="Trouble"/> says why.</param>
public record AddressPlace(IpResource Resource, InterfaceAddress? Address, LinkState State, Sentence? Trouble)
{
    /// <summary>The interface exists but carries nothing, and the resource tracks that.</summary>
    public bool LacksCarrier => State is LinkState.NoCarrier or LinkState.Down && Resource.TrackCarrier != false;

    /// <summary>It has a carrier only while a program has it open, which may be a service of the VIP's group.</summary>
    public virtual bool IsTunnel => false;

    /// <summary>Null when the interface can carry traffic.</summary>
    public static Sentence? TroubleOf(string name, LinkState state) => state switch
    {
        LinkState.Missing => (Sentence)$"there is no interface {name}",
        LinkState.Down => (Sentence)$"{name} is down",
        LinkState.NoCarrier => (Sentence)$"{name} has no carrier",
        _ => null,
    };
}
