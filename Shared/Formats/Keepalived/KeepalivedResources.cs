using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Joins the addresses, routes and rules that the nodes' files give one group.</summary>
internal sealed class KeepalivedResources(InterfaceNames interfaces)
{
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _numbers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SourceLine> _vips = new(StringComparer.Ordinal);

    /// <summary>Addresses come first, as in keepalived: routes may need them.</summary>
    public List<Resource> Of(List<VrrpInstance> instances)
    {
        var files = instances.DistinctBy(instance => instance.File).Count();
        var resources = new List<Resource>();
        var untracked = Untracked(instances);
        var entries = instances.SelectMany(i => i.Resources.Select(r => (i.File, Resource: Tracked(r.Resource, untracked), r.Entry)))
            .OrderBy(entry => entry.Resource switch { IpResource => 0, RouteResource => 1, _ => 2 });
        foreach (var same in entries.GroupBy(entry => Key(entry.Resource), StringComparer.Ordinal))
        {
            // A node may have several routes to one destination: the first ones of all nodes belong together, and so on.
            var rounds = same.GroupBy(entry => entry.File).SelectMany(own => own.Index())
                .GroupBy(entry => entry.Index, entry => entry.Item);
            resources.AddRange(rounds.Select(round => Join([.. round], files)).OfType<Resource>());
        }

        return resources;
    }

    /// <summary>The VIPs whose carrier some node does not track. The nodes that do get a condition instead.</summary>
    public static HashSet<string> Untracked(List<VrrpInstance> instances) => instances.SelectMany(instance => instance.Vips)
        .Where(vip => vip.TrackCarrier == false).Select(vip => vip.Address).ToHashSet(StringComparer.Ordinal);

    /// <summary>keepalived tracks no interface for a route that names none, so the gateway must not undo a VIP's no_track.</summary>
    private static Resource Tracked(Resource resource, HashSet<string> untracked) => resource switch
    {
        IpResource vip when untracked.Contains(vip.Address) => vip with { TrackCarrier = false },
        RouteResource { Type: null, Interface: null } route when untracked.Count > 0 => route with { TrackCarrier = false },
        _ => resource,
    };

    private static string Key(Resource resource) => resource switch
    {
        RouteResource route => FormattableString.Invariant($"{route.Identity} {route.Table} {route.TableName}"),
        RuleResource rule => (rule with { Priority = 0, IncomingInterface = null, OutgoingInterface = null }).Identity,
        _ => resource.Identity,
    };

    private Resource? Join(List<(KeepalivedFile File, Resource Resource, Statement Entry)> uses, int files)
    {
        var first = uses[0].Entry;
        if (uses[0].Resource is IpResource vip && !_vips.TryAdd(vip.Address, first.Line))
        {
            uses.ForEach(use => use.Entry.Lose($"{_vips[vip.Address]} has this address too. It is set only once."));
            return null;
        }

        if (uses.Count < files)
            first.Line.Warning(first.Words[0].Column, $"Not all files have this line. It now applies on every node.");
        var joined = Named(uses[0].Resource, uses);
        foreach (var (_, resource, entry) in uses.Skip(1).Where(use => !Same(Named(use.Resource, uses), joined)).ToList())
        {
            switch (resource, joined)
            {
                case (RouteResource route, RouteResource kept) when route.Via != kept.Via:
                    entry.Lose($"The gateway differs from {first.Line}, so the route is left out. A command resource can add it.");
                    return null;
                case (RouteResource route, RouteResource kept) when route.Source != kept.Source:
                    entry.Line.Warning(entry.Column, $"The source address differs from {first.Line}, so the kernel chooses one.");
                    joined = kept with { Source = null };
                    break;
                default:
                    entry.Line.Warning(entry.Words[0].Column, $"This differs from {first.Line}, which now applies on every node.");
                    break;
            }
        }

        return joined with { Name = Unique(joined.Name) };
    }

    /// <summary>Labels start with the node's own name of the interface.</summary>
    private static bool Same(Resource a, Resource b) => a is IpResource one && b is IpResource other
        ? one with { Label = one.Label?.Split(':')[^1] } == other with { Label = other.Label?.Split(':')[^1] }
        : a == b;

    private Resource Named(Resource resource, List<(KeepalivedFile File, Resource Resource, Statement Entry)> uses)
    {
        return resource switch
        {
            IpResource vip => vip with { Interface = Name<IpResource>(r => r.Interface) },
            RouteResource { Interface: not null } route => route with { Interface = Name<RouteResource>(r => r.Interface) },
            RuleResource rule => rule with
            {
                IncomingInterface = rule.IncomingInterface is null ? null : Name<RuleResource>(r => r.IncomingInterface),
                OutgoingInterface = rule.OutgoingInterface is null ? null : Name<RuleResource>(r => r.OutgoingInterface),
            },
            _ => resource,
        };

        string? Name<T>(Func<T, string?> local)
            where T : Resource => interfaces.Of(uses.Select(use => (use.File, local((T)use.Resource))));
    }

    private string Unique(string name)
    {
        var unique = name;
        while (!_names.Add(unique))
            unique = FormattableString.Invariant($"{name}-{_numbers[name] = _numbers.GetValueOrDefault(name, 1) + 1}");
        return unique;
    }
}
