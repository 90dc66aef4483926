using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>The built-in conditions: what addresses, routes and directors need of this host. Used by one thread at a time.</summary>
/// <param name="resolve">Where each address belongs now, in their order.</param>
/// <param name="ipvsTrouble">Null when a director can run here.</param>
public sealed class HostNeeds(Func<IReadOnlyList<IpResource>, IReadOnlyList<AddressPlace>> resolve, Func<Sentence?> ipvsTrouble)
{
    /// <summary>A switch port may forward only seconds after its carrier is up, and a bad cable flaps.</summary>
    public static readonly TimeSpan Steady = TimeSpan.FromSeconds(5);

    /// <summary>A carrier that stays away for longer may be one that only the group's own service brings, as on a guest's bridge.</summary>
    private static readonly TimeSpan LongestSwitchReboot = TimeSpan.FromMinutes(10);

    /// <summary>By VIP or route behind a service that has had a carrier: since when it lacks it.</summary>
    private readonly Dictionary<string, Instant> _carrierLostAt = new(StringComparer.Ordinal);

    private readonly Dictionary<string, (string Resource, Instant At)> _lacked = new(StringComparer.Ordinal);

    /// <value>By the name of a group with a director: what a failback to this node should wait for, or null.</value>
    public Func<string, Sentence?> DirectorWaitsFor { get; init; } = _ => null;

    /// <value>A VIP of the group that must not be started, or not yet; null: none.</value>
    public Func<Group, VipObstacle?> NewVip { get; init; } = _ => null;

    /// <summary>At most one report for each group: the first thing that it lacks, or lacked a moment ago.</summary>
    public IReadOnlyList<ConditionReport> Look(IReadOnlyList<Group> groups, Instant now)
    {
        var needs = groups.SelectMany(group => Of(group).Select(n => (Group: group.Name, Need: n.Address, n.Certain))).ToList();
        var places = needs.Count == 0 ? [] : resolve(needs.ConvertAll(need => need.Need));
        var lacking = new Dictionary<string, (string Resource, Sentence Trouble)>(StringComparer.Ordinal);
        // A service may still bring these carriers up, so the node remains a candidate. But no group leaves its owner for it.
        var doubtful = new Dictionary<string, (string Resource, Sentence Trouble)>(StringComparer.Ordinal);
        foreach (var ((group, need, certain), place) in needs.Zip(places))
        {
            var hasLostCarrier = !certain && HasLostCarrier(place, now);
            if (Trouble(place) is not { } trouble)
                continue;
            if (certain)
                lacking.TryAdd(group, (need.Name, trouble));
            else if (hasLostCarrier)
                doubtful.TryAdd(group, (need.Name, trouble));
        }

        var reports = new List<ConditionReport>();
        foreach (var group in groups)
        {
            if (ipvsTrouble() is { } noIpvs && group.Resources.OfType<DirectorResource>().FirstOrDefault() is { } director)
                Lack(group, director.Name, noIpvs);
            var vip = NewVip(group);
            if (vip is { State: ConditionState.Failing })
                Lack(group, vip.Resource, vip.Detail);
            if (lacking.TryGetValue(group.Name, out var lack))
            {
                _lacked[group.Name] = (lack.Resource, now);
                reports.Add(Report(group.Name, lack.Resource, ConditionState.Failing, lack.Trouble));
            }
            else if (vip is not null)
            {
                reports.Add(Report(group.Name, vip.Resource, vip.State, vip.Detail));
            }
            else if (doubtful.TryGetValue(group.Name, out var doubt))
            {
                _lacked[group.Name] = (doubt.Resource, now);
                reports.Add(Report(group.Name, doubt.Resource, ConditionState.Settling, doubt.Trouble));
            }
            else if (_lacked.TryGetValue(group.Name, out var last) && now < last.At + Steady)
            {
                reports.Add(Report(group.Name, last.Resource, ConditionState.Settling, $"available again"));
            }
            else
            {
                _lacked.Remove(group.Name);
                if (group.Resources.OfType<DirectorResource>().FirstOrDefault() is { } table && DirectorWaitsFor(group.Name) is { } wait)
                    reports.Add(Report(group.Name, table.Name, ConditionState.Settling, wait));
            }
        }

        return reports;

        void Lack(Group group, string resource, Sentence trouble)
        {
            if (!lacking.TryGetValue(group.Name, out var known)
                || group.Resources.TakeWhile(other => other.Name != known.Resource).Any(earlier => earlier.Name == resource))
                lacking[group.Name] = (resource, trouble);
        }
    }

    /// <summary>Null when the need is met.</summary>
    public static Sentence? Trouble(AddressPlace place)
    {
        return place.Address is not { } address ? place.Trouble
            : place.LacksCarrier || place.State == LinkState.Missing ? AddressPlace.TroubleOf(address.Interface, place.State) : null;
    }

    private bool HasLostCarrier(AddressPlace place, Instant now)
    {
        var name = place.Resource.Name;
        if (place.State == LinkState.Up)
            _carrierLostAt[name] = Instant.Never;
        if (place is not { State: LinkState.NoCarrier, IsTunnel: false } || !_carrierLostAt.TryGetValue(name, out var since))
            return false;
        _carrierLostAt[name] = Instant.Min(since, now);
        return now < _carrierLostAt[name] + LongestSwitchReboot;
    }

    private static ConditionReport Report(string group, string resource, ConditionState state, Sentence detail) => new()
    {
        Group = group,
        Name = resource,
        Kind = ConditionReport.HostKind,
        State = state,
        RulesOut = state == ConditionState.Failing,
        Detail = Sentence.Text(detail),
    };

    /// <summary>
    /// What each VIP and route needs, as an address that must find an interface. One that names no interface is left out if an earlier
    /// address of the group brings its network along.
    /// </summary>
    /// <returns>A need after a service or another group is not certain, because that may create the interface.</returns>
    public static IEnumerable<(IpResource Address, bool Certain)> Of(Group group)
    {
        var certain = group.Constraints.All(constraint => constraint.Kind == ConstraintKind.Apart);
        var provided = new HashSet<IPNetwork>();
        foreach (var resource in group.Resources)
        {
            certain &= resource.Has(ResourceTraits.NetworkOnly);
            var need = resource is RouteResource { Type: null } route
                ? new IpResource
                {
                    Name = route.Name,
                    Address = route.Via ?? "0.0.0.0",
                    Interface = route.Interface,
                    TrackCarrier = route.TrackCarrier,
                }
                : resource as IpResource;
            if (need is null || !IPAddress.TryParse(need.Address, out var address))
                continue;
            if (need.Device is not null || !provided.Any(network => network.Contains(address)))
                yield return (need, certain);
            if (resource is RouteResource { Via: null } onLink && IPNetwork.TryParse(onLink.Destination, out var reached))
                provided.Add(reached);
            else if (need.PrefixLength is { } prefix && prefix < address.GetAddressBytes().Length * 8)
                provided.Add(new IPNetwork(address, prefix));
        }
    }
}

/// <param name="State">Failing: the address belongs to another. Pending: that is not known yet.</param>
public sealed record VipObstacle(string Resource, ConditionState State, Sentence Detail);
