using System.Net.Sockets;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>A VIP that this agent holds. All but <see cref="Service"/> belongs to the keeper's thread.</summary>
internal sealed class HeldAddress(InterfaceAddress address)
{
    private volatile AddressService? _service;

    public InterfaceAddress Address { get; } = address;

    public bool IPv6 => Address.Address.AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>Set while its filter is open: only then is it announced and restored. Written by the loop's thread.</summary>
    public AddressService? Service { get => _service; set => _service = value; }

    /// <summary>Someone else has put it on its interface. It is served as it is, and neither renewed nor removed.</summary>
    public bool Foreign { get; set; }

    /// <summary>No group runs it: it is closed, and goes at this time unless a start wants it. Null: a group has it.</summary>
    public Instant? ParkedUntil { get; set; }

    public Instant RenewAt { get; set; } = Instant.Past;

    public Instant AnnounceAt { get; set; } = Instant.Never;

    /// <summary>Announcements of the current series that were sent.</summary>
    public int Announced { get; set; }

    /// <summary>Since when it is not on its interface; null: it is.</summary>
    public Instant? MissingSince { get; set; }

    /// <summary>IPv6: the kernel may choose it as a source, because the node has nothing else for its network.</summary>
    public bool Preferred { get; set; }

    /// <summary>IPv4: it was added without a route to its network.</summary>
    public bool NoPrefixRoute { get; set; }
}
