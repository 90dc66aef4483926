using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>A VIP or virtual service that passed a test before a change, by the names that it has afterwards.</summary>
/// <param name="Service">Null: this is about the VIP itself.</param>
/// <param name="Owner">Before the change.</param>
public sealed record ExpectedAnswer(string Group, string Address, string? Service, ServedEvidence Evidence, string? Owner)
{
    /// <value>The change alters the VIP itself, such as its address or MAC address.</value>
    public bool IsAltered { get; init; }

    /// <value>The change declares another client check.</value>
    public bool HasNewCheck { get; init; }

    /// <summary>What the change stops testing is left out.</summary>
    public static IReadOnlyList<ExpectedAnswer> Of(ClusterView before, ClusterTopology after)
    {
        var (was, now) = (Subjects(before.Status.Topology).ToLookup(one => (one.Vip.Address, one.Service)), Subjects(after).ToList());
        var (byAddress, byName) = (now.ToLookup(one => (one.Vip.Address, one.Service)), now.ToLookup(one => (one.Vip.Name, one.Service)));
        var pinged = before.Observers.SelectMany(report => report.Observations ?? [])
            .Where(seen => seen is { Test: ClientTest.Echo, State: ObservationState.Answered })
            .SelectMany(seen => seen.Addresses).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. from seen in before.Served.All
               where seen.Address is not null
               from old in was[(seen.Address!, seen.Service)].Take(1)
               from next in byAddress[(old.Vip.Address, old.Service)].Concat(byName[(old.Vip.Name, old.Service)]).Take(1)
               where next.Check is not null || old.Check is null
               // Traffic comes and goes with the clients, and another default check may have guessed the wrong port.
               let isProven = seen.Evidence != ServedEvidence.Traffic && (old.Check is not null || IsTestedAlike(old, next))
               let basic = old.Service is null && pinged.Contains(old.Vip.Address) ? ServedEvidence.Ping : ServedEvidence.Neighbour
               let evidence = EvidenceToKeep(seen, isProven, basic)
               where evidence > ServedEvidence.Neighbour || old.Check != next.Check
               select new ExpectedAnswer(next.Group, next.Vip.Address, next.Service, evidence, before.OwnerOf(old.Group))
               {
                   IsAltered = Text(old.Vip) != Text(next.Vip),
                   HasNewCheck = old.Check != next.Check,
               },
        ];
    }

    /// <summary>What was not verified has nothing to lose. It is listed only so that a new check of it is watched.</summary>
    private static ServedEvidence EvidenceToKeep(ServedStatus seen, bool isProven, ServedEvidence basic)
    {
        if (seen is not { State: ServedState.Served, Evidence: > ServedEvidence.Neighbour })
            return ServedEvidence.Neighbour;
        return isProven ? seen.Evidence.Value : basic;
    }

    private static bool IsTestedAlike(Subject old, Subject next) => next.Check is null && old.Default == next.Default;

    private static IEnumerable<Subject> Subjects(ClusterTopology declared)
    {
        var topology = EnabledResources.Of(Secrets.Hide(declared));
        var completed = DefaultClientChecks.Add(topology).Groups;
        foreach (var (group, derived) in topology.Groups.Zip(completed).Where(both => ClientCheck.IsTested(both.First)))
        {
            var vips = group.Resources.OfType<IpResource>().ToLookup(vip => vip.Address, StringComparer.Ordinal);
            var tested = ClientCheck.VipOf(group, group.ClientCheck?.Address);
            foreach (var vip in vips.SelectMany(alike => alike))
                yield return vip.Address != tested ? new(group.Name, vip, Service: null, Check: null)
                    : new(group.Name, vip, Service: null, Text(group.ClientCheck), Text(derived.ClientCheck));
            foreach (var service in Ipvs.IpvsCompiler.ServicesOf(topology, group).Where(one => ServerHealth.Candidates(one).Any()))
            {
                if (ClientCheck.VipOf(group, service) is { } address)
                    yield return new(group.Name, vips[address].First(), service.Name, Text(service.ClientCheck));
            }
        }
    }

    private static string Text(Resource vip) => JsonSerializer.Serialize(vip, ContractJson.Default.Resource);

    private static string? Text(HealthCheck? check) =>
        check is null ? null : JsonSerializer.Serialize(check, ContractJson.Default.HealthCheck);

    private sealed record Subject(string Group, IpResource Vip, string? Service, string? Check, string? Default = null);
}
