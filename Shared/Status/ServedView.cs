using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>What clients get from each VIP and virtual service of the wanted groups, according to their observers.</summary>
public sealed class ServedView
{
    private readonly ILookup<string, ServedStatus> _vips;
    private readonly ILookup<string, ServedStatus> _services;

    internal ServedView(ClusterView view)
    {
        var seen = view.Observers.SelectMany(report => (report.Observations ?? []).Select(result => new Sighting(report, result)))
            .SelectMany(sighting => sighting.Result.Addresses, (sighting, address) => (address, sighting))
            .ToLookup(one => one.address, one => one.sighting, StringComparer.Ordinal);
        var traffic = view.Deciding.SelectMany(report => report.Traffic ?? [], (report, port) => (report, port))
            .Concat(CutOffOwners(view)).ToLookup(one => one.port.Address, StringComparer.Ordinal);
        var dead = view.Services.Where(service => service.Outage(view.Status.Cluster.Revision) is ServiceView.OnFallback)
            .Select(service => service.Declared.Name).ToHashSet(StringComparer.Ordinal);
        All =
        [
            .. view.Groups.Where(group => group.IsWanted).SelectMany(group => Of(view, group.Enabled, seen, traffic))
                .Select(one => view.PendingAddresses.Contains(one.Address ?? "") ? Pending(one) : one)
                .Select(one => MisdirectedClients.Correct(view, one))
                .Select(one => one is { State: ServedState.Served, Service: { } name } && dead.Contains(name) ? OnFallback(one) : one),
        ];
        _vips = All.Where(one => one.Service is null).ToLookup(one => one.Group, StringComparer.Ordinal);
        _services = All.Where(one => one.Service is not null).ToLookup(one => one.Service!, StringComparer.Ordinal);
    }

    /// <value>In the order of the topology: each group's VIPs, then its services.</value>
    public IReadOnlyList<ServedStatus> All { get; }

    public static string Word(ServedState state) => state switch
    {
        ServedState.Served => "served",
        ServedState.NotServed => "not-served",
        _ => "unverified",
    };

    /// <summary>The group's VIP that fares worst; null: it has none, or is not wanted.</summary>
    public ServedStatus? OfGroup(string name) => _vips[name].MinBy(Rank);

    /// <summary>Null: no wanted group directs it.</summary>
    public ServedStatus? OfService(string name) => _services[name].MinBy(Rank);

    /// <summary>The problem is <c>not-served</c>, and a critical cause already reports that outage.</summary>
    public static bool IsExplained(ClusterView view, ClusterProblem problem)
    {
        return problem is { Code: ProblemCode.NotServed }
            && view.Problems.Any(cause =>
                cause.Severity == ProblemSeverity.Critical && problem.Causes.Contains(cause.Key, StringComparer.Ordinal));
    }

    /// <summary>Sort key: what needs attention comes first.</summary>
    public static int Rank(ServedStatus status) => status switch
    {
        { State: ServedState.NotServed } => 0,
        { FailsFor.Count: > 0 } or { LossyFor.Count: > 0 } => 1,
        { State: ServedState.Unverified } => 2,
        _ => 3,
    };

    /// <summary>An owner that never had the route sees no clients, but the previous owner knows where they are.</summary>
    private static IEnumerable<(NodeReport report, TrafficReport port)> CutOffOwners(ClusterView view) =>
        from used in view.Deciding.SelectMany(report => report.Routes ?? []).Select(route => route.UsedBy).OfType<string>()
            .Distinct(StringComparer.Ordinal)
        from one in view.Groups
        from vip in one.Addresses.Where(address => ClientCheck.IsSame(address, used))
        from owner in view.HoldersOf(vip)
        let lost = RouteComparison.UnreachedClients(view, one, vip, owner)
        where lost is not null
        select (view.ReportOf(owner)!, new TrafficReport(one.Name, vip, Port: 0) { LostRoute = lost });

    /// <summary>The standbys get a new VIP first, and test it before any node has it.</summary>
    private static ServedStatus Pending(ServedStatus tested) =>
        Testimony.Unverified(tested.Group, $"{tested.Address} waits for the rollout.") with
        {
            Address = tested.Address,
            Service = tested.Service,
        };

    /// <summary>A client check may not be able to tell the fallback from the service.</summary>
    private static ServedStatus OnFallback(ServedStatus answered) => answered with
    {
        State = ServedState.NotServed,
        Evidence = null,
        AnsweredFor = [],
        Fault = ServedFault.Other,
        Since = null,
        Message = Sentence.Text($"Only its fallback answers."),
    };

    private static IEnumerable<ServedStatus> Of(ClusterView view, Group group, ILookup<string, Sighting> seen,
        ILookup<string, (NodeReport Owner, TrafficReport Port)> traffic)
    {
        var off = ClientCheck.IsTested(group) ? null : Testimony.Unverified(group.Name, $"Its client tests are turned off.");
        var vips = new Dictionary<string, (Testimony Testimony, ServedStatus Status)>(StringComparer.Ordinal);
        (List<Sighting> Seen, List<string> Holders, Testimony Testimony, ServedStatus Status)? last = null;
        foreach (var address in group.Resources.OfType<IpResource>().Select(vip => vip.Address))
        {
            List<string> holders = [.. view.HoldersOf(address)];
            var results = seen[address].Where(s => IsCurrent(view, s, holders)).ToList();

            // The VIPs of a large group mostly share their results.
            if (last is not { } same || traffic.Contains(address)
                || !same.Seen.SequenceEqual(results) || !same.Holders.SequenceEqual(holders, StringComparer.Ordinal))
            {
                var clients = new OwnerTraffic(view, [.. traffic[address].Where(one => holders.Contains(one.Owner.Node))]);
                var testimony = new Testimony(view, results, holders, clients);
                last = (results, holders, testimony, off ?? testimony.OfVip(group, address));
            }

            vips[address] = (last.Value.Testimony, last.Value.Status);
            yield return last.Value.Status with { Address = address };
            last = traffic.Contains(address) ? null : last;
        }

        if (!group.Resources.Any(resource => resource is DirectorResource))
            yield break;
        foreach (var service in IpvsCompiler.ServicesOf(view.Status.Topology, group))
        {
            var address = service.Address is { } own && vips.ContainsKey(own) ? own : ClientCheck.VipOf(group, service);
            var status = address is null ? Testimony.Unverified(group.Name, $"Its group has no VIP for it that a node could test.")
                : off ?? vips[address].Testimony.OfService(service, vips[address].Status);
            yield return status with { Address = address ?? service.Address, Service = service.Name };
        }
    }

    /// <summary>A node that lacks the owner's revision may still check a port that has been given up.</summary>
    private static bool IsCurrent(ClusterView view, Sighting sighting, List<string> holders) =>
        sighting.Result is not { Test: ClientTest.Check, State: ObservationState.Failed }
        || holders.TrueForAll(holder => view.ReportOf(holder)!.RevisionNumber <= sighting.Report.RevisionNumber);
}
