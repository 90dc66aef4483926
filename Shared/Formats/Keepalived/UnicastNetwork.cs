using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>The addresses by which the instances on one interface reach each other.</summary>
internal sealed class UnicastNetwork
{
    public UnicastNetwork(List<VrrpInstance> instances)
    {
        Peers = [.. instances.SelectMany(instance => instance.Peers).DistinctBy(peer => peer.Address, StringComparer.Ordinal)];
        foreach (var instance in instances.Where(instance => instance.Source is not null))
            Own.TryAdd(instance.File, instance.Source!);
        // Without unicast_src_ip, a node's address is the one that the others list and it does not.
        foreach (var same in instances.GroupBy(instance => instance.File).Where(same => !Own.ContainsKey(same.Key)))
        {
            var listed = same.SelectMany(instance => instance.Peers).Select(peer => peer.Address).ToHashSet(StringComparer.Ordinal);
            if (Unclaimed.FindAll(peer => !listed.Contains(peer.Address)) is [var only])
                Own[same.Key] = only.Address;
        }
    }

    public List<(string Address, Statement Entry)> Peers { get; }

    public Dictionary<KeepalivedFile, string> Own { get; } = [];

    /// <value>Peers that are no file's own address.</value>
    public List<(string Address, Statement Entry)> Unclaimed => Peers.FindAll(peer => !Own.ContainsValue(peer.Address));
}
