using System.Globalization;
using System.Net;
using System.Text.Json;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>What a draft needs of each node that the current revision does not need of it. Pure.</summary>
internal sealed class DraftNeeds
{
    private readonly ClusterTopology _before;
    private readonly ClusterTopology _draft;
    private readonly HashSet<IPAddress> _addresses;

    /// <param name="held">The VIPs that a member answers for. One whose stop or removal still waits is not new.</param>
    public DraftNeeds(ClusterTopology before, ClusterTopology draft, IEnumerable<string>? held = null)
    {
        (_before, _draft) = (EnabledResources.Of(Secrets.Hide(before, draft)), EnabledResources.Of(Secrets.Hide(draft, before)));
        _addresses = [.. _before.Groups.Where(group => !group.Disabled).SelectMany(group => group.Resources.OfType<IpResource>())
            .Select(vip => vip.Address).Concat(held ?? []).Select(IPAddress.Parse)];
    }

    /// <summary>Null: nothing.</summary>
    public DraftCheck? Of(string node)
    {
        var (before, draft) = (LocalInterfaces.On(_before, node), LocalInterfaces.On(_draft, node));
        var resources = Groups(before, node).SelectMany(g => g.Group.Resources).ToList();
        var known = resources.Select(Text).ToHashSet(StringComparer.Ordinal);
        var networks = resources.OfType<IpResource>().Select(Network).ToHashSet();
        var groups = Groups(draft, node).Select(g => new DraftGroup(g.At, Bare(g.Group), Changes(g.Group)))
            .Where(group => group.Changes.Count > 0).ToList();
        var needed = Needs(before, node).Select(n => (n.Owner, n.Need.Kind, n.Need.Name)).ToHashSet();
        var needs = Needs(draft, node).Where(n => !needed.Contains((n.Owner, n.Need.Kind, n.Need.Name))).Select(n => n.Need).ToList();
        var mounts = Groups(draft, node).SelectMany(g => g.Group.Resources).Where(resource => resource.Has(ResourceTraits.Mounts));
        var routes = Routes(before, draft, node);
        List<DraftPing> pings = [.. draft.PingGroups.Index().Where(g => !KnownPings.IsUnchanged(g.Item, before))
            .Select(g => new DraftPing($"/pingGroups/{g.Index}/addresses", g.Item.Addresses))];
        var servers = Servers(before, draft, node).Take(DraftServer.Most + 1).ToList(); // one more, so that the node reports its limit
        var conditions = Conditions(draft, node).ExceptBy(Conditions(before, node).Select(Key), Key).Take(DraftCondition.Most).ToList();
        return groups.Count + needs.Count + pings.Count + servers.Count + conditions.Count == 0 && routes is null ? null
            : new DraftCheck(groups, needs, [.. mounts])
            {
                Routes = routes,
                Pings = pings is [] ? null : pings,
                Servers = servers is [] ? null : servers,
                Conditions = conditions is [] ? null : conditions,
            };

        List<DraftChange> Changes(Group group) => [.. group.Resources.Index().Where(r => !known.Contains(Text(r.Item)))
            .Select(r => new DraftChange(r.Index,
                NewAddress: r.Item is IpResource vip && !_addresses.Contains(IPAddress.Parse(vip.Address)),
                NewNetwork: r.Item is IpResource other && !networks.Contains(Network(other))))];
    }

    private static IEnumerable<DraftCondition> Conditions(ClusterTopology topology, string node) =>
        from one in Groups(topology, node)
        from condition in (one.Group.Conditions ?? []).Index()
        where condition.Item.Nodes.Count == 0 || condition.Item.Nodes.Contains(node, StringComparer.Ordinal)
        select new DraftCondition($"{one.At}/conditions/{condition.Index}", one.Group.Name, condition.Item);

    private static (string, string) Key(DraftCondition one) =>
        (one.Group, JsonSerializer.Serialize(one.Condition, ContractJson.Default.NodeCondition));

    private static IEnumerable<DraftServer> Servers(ClusterTopology before, ClusterTopology draft, string node)
    {
        var texts = new Dictionary<HealthCheck, string>(ReferenceEqualityComparer.Instance); // most servers share their service's check
        var known = Checked(before, node).Select(Key).ToHashSet();
        return Checked(draft, node).Where(server => !known.Contains(Key(server)));

        (string, IpvsProtocol, string) Key(DraftServer one)
        {
            var check = one.Server.Check ?? one.Service.Check;
            if (!texts.ContainsKey(check))
                texts[check] = JsonSerializer.Serialize(check, ContractJson.Default.HealthCheck);
            return (IpvsCompiler.ServerName(one.Service, one.Server), one.Service.Protocol, texts[check]);
        }
    }

    private static IEnumerable<DraftServer> Checked(ClusterTopology topology, string node)
    {
        var directed = Groups(topology, node).Where(g => g.Group.Resources.Any(resource => resource is DirectorResource)).ToList();
        return from service in topology.VirtualServices.Index()
               where directed.Exists(g => (service.Item.Group ?? g.Group.Name) == g.Group.Name)
               let bare = service.Item with { RealServers = [] }
               from server in service.Item.RealServers.Index()
               select new DraftServer($"/virtualServices/{service.Index}/realServers/{server.Index}", bare, server.Item);
    }

    private static DraftRoutes? Routes(ClusterTopology before, ClusterTopology draft, string node)
    {
        if (draft.Routing is not { } routing)
            return null;
        var isSame = before.Routing is { } old && (old.Daemon, old.Socket) == (routing.Daemon, routing.Socket)
            && old.Peerings.SequenceEqual(routing.Peerings, StringComparer.Ordinal);
        return Vips(draft).Except(isSame ? Vips(before) : [], StringComparer.Ordinal).ToList() is [_, ..] vips ? new(routing, vips) : null;

        IEnumerable<string> Vips(ClusterTopology topology) =>
            Groups(topology, node).SelectMany(g => BgpRouting.VipsOf(g.Group)).Select(vip => vip.Address);
    }

    private static Group Bare(Group group) =>
        new() { Name = group.Name, Resources = group.Resources, Constraints = group.Constraints, ProbePort = group.ProbePort };

    private static string Text(Resource resource) => JsonSerializer.Serialize(resource, ContractJson.Default.Resource);

    private static (string? Interface, IPNetwork? Network) Network(IpResource vip) =>
        (vip.Interface, vip.PrefixLength is { } length ? new IPNetwork(IPAddress.Parse(vip.Address), length) : null);

    private static IEnumerable<(string At, Group Group)> Groups(ClusterTopology topology, string node) => topology.Groups.Index()
        .Where(g => !g.Item.Disabled && Planner.IsCandidate(topology, g.Item, node)).Select(g => ($"/groups/{g.Index}", g.Item));

    /// <summary>All but those of the resources themselves, each with a name for its owner that does not depend on its position.</summary>
    private static IEnumerable<(string Owner, DraftNeed Need)> Needs(ClusterTopology topology, string node)
    {
        if (topology.Nodes.All(n => n.Name != node))
            return [];
        var groups = Groups(topology, node).ToList();
        var directs = groups.Exists(g => g.Group.Resources.Any(resource => resource is DirectorResource));
        return OfPaths(topology, node).Concat(OfAlerts(topology, node))
            .Concat(groups.SelectMany(g => OfGroup(g.At, g.Group, node).Select(need => ("group " + g.Group.Name, need))))
            .Concat(topology.VirtualServices.Index().Where(_ => directs)
                .SelectMany(s => OfService($"/virtualServices/{s.Index}", s.Item).Select(need => ("service " + s.Item.Name, need))));
    }

    private static IEnumerable<(string Owner, DraftNeed Need)> OfPaths(ClusterTopology topology, string node)
    {
        var (n, self) = topology.Nodes.Index().First(one => one.Item.Name == node);
        foreach (var (i, path) in topology.Paths.Index().Where(p => p.Item.Interface != LocalInterfaces.None))
        {
            var owner = "path " + path.Name;
            if (path is { Kind: PathKind.Serial, Device: { } device })
                yield return (owner, new($"/paths/{i}/device", DraftNeedKind.Device, device));
            else if (path.Interface is { } name)
                yield return (owner, new($"/paths/{i}/interface", DraftNeedKind.Interface, name));
            else if (path.Network is { } network)
                yield return (owner, new($"/paths/{i}/network", DraftNeedKind.Network, network));
            foreach (var (j, own) in self.Addresses.Index().Where(a => path.Kind == PathKind.Unicast && a.Item.Path == path.Name))
                yield return (owner, new($"/nodes/{n}/addresses/{j}/address", DraftNeedKind.Address, own.Address));
        }
    }

    private static IEnumerable<(string Owner, DraftNeed Need)> OfAlerts(ClusterTopology topology, string node)
    {
        if (topology.Alerts.Command is [var program, ..] && topology.MayDirect(node))
            yield return ("alerts", new("/alerts/command", DraftNeedKind.Program, program));
    }

    private static IEnumerable<DraftNeed> OfGroup(string at, Group group, string node)
    {
        foreach (var (i, condition) in (group.Conditions ?? []).Index().Where(c => Applies(c.Item.Nodes)))
        {
            if (condition is ScriptCondition { Command: [var program, ..] })
                yield return new($"{at}/conditions/{i}/command", DraftNeedKind.Program, program);
            else if (condition is CheckCondition { Check: { Type: CheckType.Command, Command: [var checker, ..] } })
                yield return new($"{at}/conditions/{i}/check/command", DraftNeedKind.Program, checker);
            else if (condition is SystemdCondition service)
                yield return new($"{at}/conditions/{i}/unit", DraftNeedKind.Unit, service.Unit);
            else if (condition is InterfaceCondition link)
                yield return new($"{at}/conditions/{i}/interface", DraftNeedKind.Interface, link.Interface);
        }

        if (group.ProbePort is { } port)
            yield return new(at + "/probePort", DraftNeedKind.Port, port.ToString(CultureInfo.InvariantCulture));
        foreach (var (i, hook) in (group.Notify ?? []).Index().Where(h => Applies(h.Item.Nodes) && h.Item.Command.Count > 0))
            yield return new($"{at}/notify/{i}/command", DraftNeedKind.Program, hook.Command[0]);
        foreach (var (i, resource) in group.Resources.Index())
        {
            if (resource is DirectorResource { SyncDaemon: { } sync })
                yield return new($"{at}/resources/{i}/syncDaemon/interface", DraftNeedKind.Interface, sync.Interface);
            if (resource is IpResource { Attach: [var attach, ..] })
                yield return new($"{at}/resources/{i}/attach", DraftNeedKind.Program, attach);
            if (resource is IpResource { VirtualMac: { } mac })
                yield return new($"{at}/resources/{i}/virtualMac/device", DraftNeedKind.NewInterface, mac.Device);
        }

        bool Applies(IReadOnlyList<string> nodes) => nodes.Count == 0 || nodes.Contains(node, StringComparer.Ordinal);
    }

    private static IEnumerable<DraftNeed> OfService(string at, VirtualService service)
    {
        if (service.FallbackCommand is [var fallback, ..])
            yield return new(at + "/fallbackCommand", DraftNeedKind.Program, fallback);
        var checks = service.RealServers.Select((server, i) => ($"{at}/realServers/{i}", server.Check));
        foreach (var (place, check) in checks.Prepend((at, service.Check)))
        {
            // A placeholder such as {rip} is filled in only when the check runs.
            if (check is { Type: CheckType.Command, Command: [var program, ..] } && !program.Contains('{', StringComparison.Ordinal))
                yield return new(place + "/check/command", DraftNeedKind.Program, program);
        }
    }
}
