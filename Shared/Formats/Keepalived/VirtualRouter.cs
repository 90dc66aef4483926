namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>The instances of different nodes that back each other up. Their names need not agree.</summary>
internal sealed class VirtualRouter
{
    public List<VrrpInstance> Instances { get; } = [];

    /// <value>The topology's name for the interface of the instances.</value>
    public string? Interface { get; set; }

    public bool IsUnicast => Instances.Exists(instance => instance.Peers.Count > 0);

    /// <summary>A shared VIP is the surest sign. A router id is unique only on one interface, so it comes second.</summary>
    public static List<VirtualRouter> Join(List<KeepalivedFile> files)
    {
        var routers = new List<VirtualRouter>();
        var byVip = new Dictionary<string, VirtualRouter>(StringComparer.Ordinal);
        foreach (var file in files)
        {
            var free = routers.ToHashSet();
            var joined = file.Instances.ToDictionary(instance => instance, instance => instance.Vips
                .Select(vip => byVip.GetValueOrDefault(vip.Address)).FirstOrDefault(router => router is not null && free.Remove(router)));
            foreach (var instance in file.Instances)
            {
                var router = joined[instance] ?? routers.Find(r => free.Contains(r) && SameId(r.Instances[0], instance) && free.Remove(r));
                if (router is null)
                    routers.Add(router = new VirtualRouter());
                else if (router.Instances[0].RouterId != instance.RouterId)
                    instance.Line.Warning(1,
                        $"{router.Instances[0].Line} has the same VIP under another virtual_router_id. Now only one node holds it.");
                router.Instances.Add(instance);
                foreach (var vip in instance.Vips)
                    byVip.TryAdd(vip.Address, router);
            }
        }

        return routers;
    }

    private static bool SameId(VrrpInstance a, VrrpInstance b) =>
        a.RouterId == b.RouterId && a.IsIpv6 == b.IsIpv6 && (a.Name == b.Name || (a.RouterId is not null && a.Interface == b.Interface));
}
