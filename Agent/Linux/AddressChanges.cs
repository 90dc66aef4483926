using System.Net;

namespace ClusterPortal.Agent.Linux;

/// <summary>What the kernel has told of links and addresses, and a later reading would no longer show.</summary>
public sealed class AddressChanges
{
    /// <value>The indexes of the links that switches may have forgotten: carrier lost, or a bond's failover.</value>
    public HashSet<int> Disturbed { get; init; } = [];

    public HashSet<IPAddress> Removed { get; init; } = [];

    public void Add(AddressChanges later)
    {
        Disturbed.UnionWith(later.Disturbed);
        Removed.UnionWith(later.Removed);
    }
}
