using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>
/// An edit that removes, inserts, replaces or moves VIPs anywhere in a running group. A VIP needs no other resource, so the rest stays.
/// </summary>
/// <param name="Staying">The positions of the running resources that stay, in the declared order.</param>
/// <param name="Span">The declared resources up to the last one that stays. Those of them that do not run are all VIPs.</param>
internal sealed record VipEdit(IReadOnlyList<int> Staying, IReadOnlyList<Resource> Span)
{
    /// <summary>Null: nothing stays, or other resources than VIPs change before the last one that does.</summary>
    public static VipEdit? Of(IReadOnlyList<Resource> running, IReadOnlyList<Resource> declared)
    {
        var vips = running.Index().Where(held => held.Item is IpResource).ToLookup(held => held.Item.Identity, StringComparer.Ordinal);
        var others = new Queue<(int Index, Resource Item)>(running.Index().Where(held => held.Item is not IpResource));
        var staying = new List<int>();
        var length = 0;
        var isPastAppended = false;
        foreach (var (position, resource) in declared.Index())
        {
            var held = vips[resource.Identity].FirstOrDefault();
            if (resource is not IpResource && !others.TryDequeue(out held))
            {
                isPastAppended = true;
                continue;
            }

            var stays = held.Item is not null && RevisionHistory.SameRun([held.Item], [resource]);
            if (!stays && resource is IpResource)
                continue;
            if (!stays || isPastAppended)
                return null;
            staying.Add(held.Index);
            length = position + 1;
        }

        if (staying.Count == 0 || (others.TryPeek(out var removed) && removed.Index < staying.Max()))
            return null;
        return new VipEdit(staying, [.. declared.Take(length)]);
    }
}
