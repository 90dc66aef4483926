using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <param name="Kind">server-added, server-removed, fallback-on, fallback-off.</param>
public sealed record TableChange(string Kind, IReadOnlyDictionary<string, string> Data);

/// <summary>What changed for people between two states of a service that were wanted. Pure.</summary>
public static class TableChanges
{
    public static IEnumerable<TableChange> Between(DeclaredService declared, IpvsServiceEntry before, IpvsServiceEntry after)
    {
        return Destinations(declared.Service.Name, before.Destinations, after.Destinations, declared.Fallback);
    }

    private static IEnumerable<TableChange> Destinations(string service, IReadOnlyList<IpvsDestination> was, IReadOnlyList<IpvsDestination> now, IpvsDestinationKey? fallback)
    {
        var before = was.ToDictionary(d => d.Key);
        var after = now.ToDictionary(d => d.Key);
        foreach (var destination in now)
        {
            var old = before.GetValueOrDefault(destination.Key);
            if (old is null && destination.Weight == 0)
                continue; // it takes no connections yet
            if (old is null)
                yield return Change(destination.Key == fallback ? EventKind.FallbackOn : EventKind.ServerAdded, service, destination);
            else if (old.Weight == 0 && destination.Weight > 0)
                yield return Change(EventKind.ServerAdded, service, destination);
            else if (old.Weight > 0 && destination.Weight == 0)
                yield return Change(EventKind.ServerRemoved, service, destination);
        }

        foreach (var destination in was)
        {
            // Who took nothing any more has been told of.
            if (!after.ContainsKey(destination.Key) && destination.Weight > 0)
                yield return Change(destination.Key == fallback ? EventKind.FallbackOff : EventKind.ServerRemoved, service, destination with { Weight = 0 });
        }
    }

    private static TableChange Change(string kind, string service, IpvsDestination destination)
    {
        var data = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["service"] = service,
            ["server"] = IpvsCompiler.Endpoint(destination.Key),
        };
        if (kind is EventKind.ServerAdded or EventKind.ServerRemoved)
            data["weight"] = destination.Weight.ToString(CultureInfo.InvariantCulture);
        return new TableChange(kind, data);
    }
}
