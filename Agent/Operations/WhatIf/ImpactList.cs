using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>Lists the VIPs, virtual services and resources that are served now, and that a prediction has interrupted.</summary>
/// <param name="fast">With untimed programs taking no time. Null: no group is affected.</param>
/// <param name="slow">With untimed programs taking long.</param>
internal sealed class ImpactList(ClusterView view, TopologyDelta delta, DraftReview review, ChangeOutcome? fast, ChangeOutcome? slow)
{
    private const int MostServers = 10;

    /// <summary>Two predictions differ by less than this through the phase of their heartbeats alone.</summary>
    private readonly TimeSpan _noise = TimeSpan.FromMilliseconds(Math.Min(delta.Before.Timing.KeepaliveMs, 5_000));

    private readonly List<Resource> _later = [.. delta.After.Groups.SelectMany(group => group.Resources).Where(r => !r.EndsWithLease)];

    /// <value>The prediction starts from the result of earlier requests, which the view may not show yet.</value>
    public bool IsAhead { get; init; }

    public IReadOnlyList<Impact> All() =>
    [
        .. WithoutCommits().Concat(delta.Before.Groups.SelectMany(OfGroup)).Concat(OfServices()).Concat(Resets())
            .Concat(new AbandonedServers(view, delta).Resets()).Concat(Unstartable())
            .DistinctBy(impact => (impact.Kind, impact.Subject)).OrderBy(impact => impact.Effect != ImpactEffect.Stop),
    ];

    /// <summary>Its downtime does not depend on a start or stop that no node has timed.</summary>
    public bool IsTimed(Served what, Served? successor = null) => fast is { IsWhole: true } && slow is { IsWhole: true }
        && ((slow.Serving.Of(what, successor ?? what)?.Downtime ?? TimeSpan.Zero)
            - (fast.Serving.Of(what, successor ?? what)?.Downtime ?? TimeSpan.Zero)).Duration() < _noise;

    /// <summary>A new resource that no node can start is not served either, and keeps its group from failing over.</summary>
    private IEnumerable<Impact> Unstartable()
    {
        if (review.Unstartable.Count == 0 || view.IsObserved)
            return [];
        var known = delta.Before.Groups.Where(one => !one.Disabled).SelectMany(one => one.Resources).Select(KeyOf).ToHashSet();
        return from declared in delta.After.Groups
               where declared.Unmanaged != true
               from key in declared.Resources.IntersectBy(review.Unstartable, one => one.Name, StringComparer.Ordinal).Select(KeyOf)
               where !known.Contains(key)
               let message = Sentence.Text($"{Subject(key.Kind, key.Name)} cannot start on any node.")
               select new Impact(key.Kind, key.Name, ImpactEffect.Stop, message) { Group = declared.Name };

        static (string Kind, string Name) KeyOf(Resource resource) =>
            resource is IpResource vip ? (ImpactKind.Vip, vip.Address) : (ImpactKind.Resource, resource.Name);
    }

    /// <summary>The primary and its VIP stay up, but every write hangs.</summary>
    private IEnumerable<Impact> WithoutCommits() =>
        from holder in delta.Before.Groups
        from role in holder.Resources.OfType<PrimaryResource>()
        let left = fast?.Serving.OtherNodesOf(Served.Resource(role.Of))
        let stop = left is null ? null : Commits.WouldStop(view, role.Of, left.Contains)
        where stop is not null
        select new Impact(ImpactKind.Resource, role.Name, ImpactEffect.Stop, Sentence.Text(stop))
        { Group = holder.Name, From = view.OwnerOf(holder.Name) };

    private IEnumerable<Impact> OfGroup(Group group) => InService(group).Concat(OfOtherCopies(group))
        .Select(resource => resource switch
        {
            IpResource vip => Of(ImpactKind.Vip, vip.Address, group.Name, Served.Vip(IPAddress.Parse(vip.Address))),
            DirectorResource => null,
            _ when GroupConditions.IsStoredScript(resource) => null,
            _ => Of(ImpactKind.Resource, resource.Name, group.Name, Served.Resource(resource.Name), Served.Resource(NextName(resource))),
        }).OfType<Impact>();

    /// <summary>A prediction takes a group that is still starting for a whole one.</summary>
    private IEnumerable<Resource> InService(Group group) =>
        view.Group(group.Name)?.Foremost?.Report is ({ State: GroupState.Started } or { RunsUpTo: not null }) and var report
            ? RunningResources.Of(group, report)
            : IsOnItsWay(group) ? group.Resources
            : group.Resources.Where(resource => resource is IpResource vip ? view.HoldersOf(vip.Address).Any()
                : view.Reports.SelectMany(r => r.Resources).Any(r => r.Resource == resource.Name && r.State == GroupState.Started));

    /// <summary>The edit of a clone may wait on some nodes only.</summary>
    private IEnumerable<Resource> OfOtherCopies(Group group) => view.Reports.Where(_ => group.OnEveryMember).SelectMany(r => r.Groups)
        .Where(copy => copy.Group == group.Name && copy.DeferredEdit is not null).SelectMany(copy => RunningResources.Of(group, copy));

    /// <summary>It is between two nodes, and would be served in a moment. A change of its own resources may be its repair.</summary>
    private bool IsOnItsWay(Group group)
    {
        var seen = view.Group(group.Name);
        if (group.Disabled || seen?.Reports.Any(r => r.Node == (seen.Plan?.Target ?? r.Node) && r.Report.FailCount > 0) == true)
            return false;
        return IsAhead || (seen?.Plan is { Target: not null, Remedies: [] } && delta.After.Groups.Any(next => next.Name == group.Name
            && next.Resources.Count == group.Resources.Count && !next.Resources.Intersect(delta.Resources).Any()));
    }

    /// <summary>The connections that break although their service stays.</summary>
    private IEnumerable<Impact> Resets() =>
        from service in (delta.Services().Count == 0 ? [] : new TableChange(view, delta.Before, delta.After).Hurt(leaving: _ => null))
            .Where(hurt => hurt.RealServer is not null && Drains.SecondsFor(hurt, delta.After) == 0)
            .GroupBy(hurt => hurt.Service, StringComparer.Ordinal)
        let servers = string.Join(", ", service.Select(hurt => hurt.RealServer).Take(MostServers))
        let open = service.Sum(hurt => hurt.Connections)
        select new Impact(ImpactKind.Service, service.Key, ImpactEffect.Reset, Sentence.Text(
            $"The connections of virtual service {service.Key} to {servers} (now {open}) are reset. A drain avoids that."))
        { From = service.First().Node, To = service.First().Node };

    /// <summary>A renamed resource restarts; it does not stop.</summary>
    private string NextName(Resource resource) => (_later.Find(r => r.Name == resource.Name)
        ?? Successors(resource).FirstOrDefault(r => r.Identity == resource.Identity || Planner.SameRun(resource with { Name = r.Name }, r))
        ?? resource).Name;

    /// <summary>A rename that was deferred is no part of this change any more.</summary>
    private IEnumerable<Resource> Successors(Resource resource) =>
        delta.Before.Groups.Any(group => group.Resources.Any(r => r.Name == resource.Name)) ? delta.Resources : _later;

    /// <summary>Clients know a virtual service by its address and port, or its mark, and not by its name.</summary>
    private IEnumerable<Impact> OfServices()
    {
        var (vips, served) =
            (Vips(view.Status.Topology.Groups.SelectMany(g => g.Resources)), Vips(delta.Before.Groups.SelectMany(InService)));
        var later = Directed(delta.After).ToLookup(held => IpvsCompiler.Key(held.Service));
        var namesakes = Directed(delta.After).Select(held => held.Service).ToLookup(service => service.Name, StringComparer.Ordinal);
        foreach (var (service, group) in Directed(delta.Before).DistinctBy(held => held.Service.Name, StringComparer.Ordinal))
        {
            var (next, nextGroup) = later[IpvsCompiler.Key(service)].FirstOrDefault();
            var what = service.Address is { } address ? Served.Vip(IPAddress.Parse(address)) : Served.Group(group);
            var impact = next is null ? Stop(service, group, Departure(service, namesakes[service.Name]))
                : Of(ImpactKind.Service, service.Name, group, what, service.Address is null ? Served.Group(nextGroup) : what,
                    WithoutServers(service, group));
            var health = view.HealthOf(service.Name);
            var directors = fast?.Serving.OtherNodesOf(what);
            var afterwards = (directors is null ? health : view.HealthOn(directors, service.Name))
                .Without(FailingOn([.. (IEnumerable<string>?)directors ?? view.Group(group)?.Owners ?? []], next?.Name));
            // A fallback is not the service. But where clients have nothing else, they would miss it.
            if (next is not null && !(health.Taking(service).Any() ? afterwards.Taking(next).Any() : Answers(next, afterwards)))
            {
                impact = Stop(service, group,
                    $"{Subject(ImpactKind.Service, service.Name)} stops, because no real server is left to take new connections.");
            }
            else if (next is not null && new FaultyServers(view, service).OnlyStalledRemain(afterwards.Taking(next)))
            {
                impact = Stop(service, group,
                    $"{Subject(ImpactKind.Service, service.Name)} stops, because the connections to all remaining real servers stall.");
            }

            var isHeld = vips.Contains(what) ? served.Contains(what) : view.OwnerOf(group) is not null;
            if (impact is not null && isHeld && Answers(service, health))
            {
                var isMove = impact.Effect == ImpactEffect.Move;
                yield return isMove ? WithUntestedServers(WithConnections(impact, nextGroup), service, next!) : impact;
            }
        }
    }

    /// <summary>A service that gets another address or port stops for its present clients.</summary>
    private static Sentence Departure(VirtualService service, IEnumerable<VirtualService> namesakes)
    {
        var subject = Subject(ImpactKind.Service, service.Name);
        if (service.Address is null || namesakes.FirstOrDefault() is not { Address: not null } next || Endpoint(next) == Endpoint(service))
            return $"{subject} stops.";
        return $"{subject} stops at {Endpoint(service)}. Its clients must use {Endpoint(next)} instead.";

        static string Endpoint(VirtualService one) => new IPEndPoint(IPAddress.Parse(one.Address!), one.Port).ToString();
    }

    private Impact WithUntestedServers(Impact move, VirtualService service, VirtualService next)
    {
        var faulty = new FaultyServers(view, service).UnknownTo(move.To ?? "", move.From ?? "", next);
        if (faulty.Count == 0)
            return move;
        var servers = string.Join(", ", faulty.Take(MostServers));
        Sentence advice =
            $"Drain {servers} first, or some requests fail for about 3 s, until {move.To} has repeated the failed self-test.";
        return move with { Message = Sentence.Text(Sentence.Join([Sentence.Reported(move.Message), advice])) };
    }

    /// <summary>The real servers that have failed the draft's check on all of these directors.</summary>
    private IEnumerable<string> FailingOn(List<string> directors, string? service) =>
        review.FailingServers.Where(one => one.Service == service && directors.Contains(one.Node))
            .CountBy(one => one.Server, StringComparer.Ordinal).Where(failed => failed.Value >= directors.Count).Select(one => one.Key);

    /// <summary>The active-active directors whose checks all fail, while those of another pass.</summary>
    private List<string> WithoutServers(VirtualService service, string group) =>
        view.Group(group) is { Declared.OnEveryMember: true } clone && view.HealthOf(service.Name).Taking(service).Any()
            ? [.. clone.Owners.Where(node => !view.HealthOn(node, service.Name).Taking(service).Any())]
            : [];

    /// <summary>A downtime of milliseconds is not all that clients notice of a move.</summary>
    private Impact WithConnections(Impact move, string nextGroup)
    {
        if (view.ReportOf(move.From ?? "")?.Table.Services.FirstOrDefault(row => row.Name == move.Subject) is not { } row)
            return move;
        var isFaulty = new[] { move.From, move.To }.SelectMany(node => view.ReportOf(node ?? "")?.Warnings ?? [])
            .Any(warning => NodeWarning.CodeOf(warning) == NodeWarning.Sync)
            || (view.ReportOf(move.From ?? "")?.Table.SyncUnheard is not null
                && view.ReportOf(move.To ?? "")?.Table.SyncUnheard?.Contains(move.From, StringComparer.Ordinal) == true);
        var open = row.Destinations.Sum(destination => (long)destination.ActiveConnections);
        if (open == 0)
            return move;
        var fate = !HasSync(delta.Before, move.Group) || !HasSync(delta.After, nextGroup)
            ? (Sentence)$"Its connections (now {open}) are reset, because the group has no syncDaemon."
            : isFaulty ? (Sentence)$"Its connections (now {open}) may be reset, because their synchronisation does not work."
            : $"Its connections (now {open}) are kept.";
        return move with { Message = Sentence.Text(Sentence.Join([Sentence.Reported(move.Message), fate])) };
    }

    private static bool HasSync(ClusterTopology topology, string? group) =>
        topology.Groups.Any(g => g.Name == group && g.Resources.Any(resource => resource is DirectorResource { SyncDaemon: not null }));

    /// <summary>A real server or the fallback takes new connections.</summary>
    private static bool Answers(VirtualService service, ServerHealth health) =>
        IpvsCompiler.Compile(service, health.IsUp).Destinations.Any(destination => destination.Weight > 0);

    private static HashSet<Served> Vips(IEnumerable<Resource> resources) =>
        [.. resources.OfType<IpResource>().Select(vip => Served.Vip(IPAddress.Parse(vip.Address)))];

    private static IEnumerable<(VirtualService Service, string Group)> Directed(ClusterTopology topology) =>
        topology.Groups.Where(g => !g.Disabled).SelectMany(g => IpvsCompiler.ServicesOf(topology, g).Select(service => (service, g.Name)));

    private Impact Stop(VirtualService service, string group, Sentence message) =>
        new(ImpactKind.Service, service.Name, ImpactEffect.Stop, Sentence.Text(message)) { Group = group, From = view.OwnerOf(group) };

    private Impact? Of(string kind, string name, string group, Served what, Served? successor = null, List<string>? useless = null)
    {
        if (fast?.Serving.Of(what, successor ?? what, useless) is not var (from, to, downtime))
            return null;
        var migrates = to is not null && to != from && fast.Serving.HasMigrated(group);
        double? ms = to is not null && !migrates && IsTimed(what, successor) ? Math.Ceiling(downtime.TotalMilliseconds) : null;
        var (subject, lasting) = (Subject(kind, name), Downtime(ms, downtime));
        (string Effect, Sentence Message) said = to is null ? (ImpactEffect.Stop, (Sentence)$"{subject} stops.")
            : migrates ? (ImpactEffect.Move, (Sentence)$"{subject} migrates live from {from} to {to}.")
            : to == from ? (ImpactEffect.Restart, (Sentence)$"{subject} restarts on {from}, {lasting}.")
            : (ImpactEffect.Move, (Sentence)$"{subject} moves from {from} to {to}, {lasting}.");
        return new(kind, name, said.Effect, Sentence.Text(said.Message)) { Group = group, From = from, To = to, DowntimeMs = ms };
    }

    private static Sentence Subject(string kind, string name) => kind switch
    {
        ImpactKind.Vip => $"VIP {name}",
        ImpactKind.Service => $"Virtual service {name}",
        _ => $"Resource {name}",
    };

    /// <param name="least">With untimed programs taking no time.</param>
    private static Sentence Downtime(double? ms, TimeSpan least) => ms switch
    {
        null when least.TotalSeconds >= 0.1 =>
            $"with at least {least.TotalSeconds:0.#} s of downtime (a start or stop has not been timed yet)",
        null => $"with unknown downtime (a start or stop has not been timed yet)",
        < 1_000 => $"with about {ms:0} ms of downtime",
        _ => $"with about {ms / 1_000:0.#} s of downtime",
    };
}
