using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>The built-in conditions: what addresses, routes and directors need of this host. Used by one thread at a time.</summary>
/// <param name="resolve">Where each address belongs now, in their order.</param>
/// <param name="ipvsTrouble">Null when a director can run here.</param>
public sealed class HostNeeds(Func<IReadOnlyList<IpResource>, IReadOnlyList<AddressPlace>> resolve, Func<string?> ipvsTrouble)
{
    /// <summary>A switch port may forward only seconds after its carrier is up, and a bad cable flaps.</summary>
    public static readonly TimeSpan Steady = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, (string Resource, Instant At)> _lacked = new(StringComparer.Ordinal);

    /// <value>By the name of a group with a director: what a failback to this node should wait for, or null.</value>
    public Func<string, string?> DirectorWaitsFor { get; init; } = _ => null;

    /// <summary>At most one report for each group: the first thing that it lacks, or lacked a moment ago.</summary>
    public IReadOnlyList<ConditionReport> Look(IReadOnlyList<Group> groups, Instant now)
    {
        ArgumentNullException.ThrowIfNull(groups);
        var needs = groups.SelectMany(group => Needs(group).Select(need => (Group: group.Name, Need: need))).ToList();
        var places = needs.Count == 0 ? [] : resolve(needs.ConvertAll(need => need.Need));
        var lacking = new Dictionary<string, (string Resource, string Trouble)>(StringComparer.Ordinal);
        foreach (var ((group, need), place) in needs.Zip(places))
        {
            if (!lacking.ContainsKey(group) && Trouble(place) is { } trouble)
                lacking[group] = (need.Name, trouble);
        }

        var reports = new List<ConditionReport>();
        foreach (var group in groups)
        {
            if (ipvsTrouble() is { } noIpvs && group.Resources.OfType<DirectorResource>().FirstOrDefault() is { } director)
                lacking.TryAdd(group.Name, (director.Name, noIpvs));
            if (lacking.TryGetValue(group.Name, out var lack))
            {
                _lacked[group.Name] = (lack.Resource, now);
                reports.Add(Report(group.Name, lack.Resource, ConditionState.Failing, lack.Trouble));
            }
            else if (_lacked.TryGetValue(group.Name, out var last) && now < last.At + Steady)
            {
                reports.Add(Report(group.Name, last.Resource, ConditionState.Settling, Sentence.Text($"available again")));
            }
            else
            {
                _lacked.Remove(group.Name);
                if (group.Resources.OfType<DirectorResource>().FirstOrDefault() is { } table && DirectorWaitsFor(group.Name) is { } wait)
                    reports.Add(Report(group.Name, table.Name, ConditionState.Settling, wait));
            }
        }

        return reports;
    }

    private static string? Trouble(AddressPlace place) =>
        place.Address is { } address ? AddressPlace.TroubleOf(address.Interface, place.State) : place.Trouble;

    private static ConditionReport Report(string group, string resource, ConditionState state, string detail) => new()
    {
        Group = group,
        Name = resource,
        Kind = ConditionReport.HostKind,
        State = state,
        RulesOut = state == ConditionState.Failing,
        Detail = detail,
    };

    /// <summary>
    /// Each need as an address that must find an interface. Left out is whatever the cluster may provide itself: everything after a
    /// service or another group, which may create the interface, and networks that an earlier address of the group brings along.
    /// </summary>
    private static IEnumerable<IpResource> Needs(Group group)
    {
        if (group.Constraints.Any(constraint => constraint.Kind != ConstraintKind.Apart))
            yield break;
        var provided = new List<IPNetwork>();
        foreach (var resource in group.Resources.TakeWhile(r => r.Has(ResourceTraits.NetworkOnly)))
        {
            var need = resource is RouteResource { Type: null } route
                ? new IpResource { Name = route.Name, Address = route.Via ?? "0.0.0.0", Interface = route.Interface }
                : resource as IpResource;
            if (need is null || !IPAddress.TryParse(need.Address, out var address)
                || provided.Exists(network => network.Contains(address)))
                continue;
            yield return need;
            if (resource is RouteResource { Via: null } onLink && IPNetwork.TryParse(onLink.Destination, out var reached))
                provided.Add(reached);
            else if (need.PrefixLength is { } prefix && prefix < address.GetAddressBytes().Length * 8)
                provided.Add(new IPNetwork(address, prefix));
        }
    }
}
