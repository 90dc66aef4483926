using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Server.Trials;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Planning;

/// <summary>What a change would do on which node, from the tables that directors would hold and from where groups would run.</summary>
internal sealed class ChangePlanner(ClusterStatus status, ClusterTopology before, ClusterTopology after, IReadOnlyList<PredictedGroup> predicted)
{
    private const int MostSteps = 1_000;

    private readonly IReadOnlyList<IpvsOperation> _table = Table(status, before, after);

    /// <summary>In the order in which nodes take the change; those that are away last.</summary>
    public IReadOnlyList<NodePlan> Nodes(Staging staging)
    {
        var waves = TrialWaves.All(ClusterView.Of(status with { Topology = after }), staging)
            .SelectMany((w, i) => w.Select(n => (Name: n, Wave: i + 1))).ToDictionary(w => w.Name, w => w.Wave, StringComparer.Ordinal);
        var names = after.Nodes.Concat(before.Nodes).Select(n => n.Name).Distinct(StringComparer.Ordinal);
        return [.. names.Select(n => new NodePlan(n, waves.GetValueOrDefault(n), RoleOf(n), Bounded(Steps(n)))).OrderBy(n => n.Wave == 0).ThenBy(n => n.Wave)];
    }

    public IReadOnlyList<PlannedMove> Moves()
    {
        var moves = new List<PlannedMove>();
        foreach (var group in predicted.Where(g => g.Before != g.After))
            moves.Add(new(group.Group, group.Before, group.After, Reason(group), Addresses(after, group.Group), group.GapMs));
        foreach (var gone in before.Groups.Where(g => after.Groups.All(a => a.Name != g.Name)))
            moves.Add(new(gone.Name, RunnerOf(gone.Name), To: null, "removed", Addresses(before, gone.Name)));
        return moves;
    }

    /// <summary>A note for each group that stays on its node but is stopped and started again.</summary>
    public IEnumerable<string> Restarts()
    {
        var (was, now) = (EnabledResources.Of(before).Groups, EnabledResources.Of(after).Groups);
        foreach (var stay in predicted.Where(g => g.After is not null && g.Before == g.After))
        {
            if (was.FirstOrDefault(g => g.Name == stay.Group) is { Resources.Count: > 0 } running
                && now.FirstOrDefault(g => g.Name == stay.Group) is { Resources.Count: > 0, Unmanaged: not true } next
                && Untouched(stay.Group, running.Resources, next.Resources) == 0)
                yield return Sentence.Text($"This change restarts the whole group {stay.Group}. Its clients are interrupted meanwhile.");
        }
    }

    /// <summary>Connections of the directors that answer for an address now.</summary>
    public IReadOnlyList<HurtConnections> Hurt()
    {
        var hurt = new List<HurtConnections>();
        var moved = Moves().Where(m => m.From is not null).ToDictionary(m => m.Group, StringComparer.Ordinal);
        var groups = before.VirtualServices.ToLookup(s => s.Name, s => s.Group, StringComparer.Ordinal);
        var operations = _table.ToLookup(o => (IpvsadmText.Local(o.ServiceKey), IpvsadmText.Protocol(o.ServiceKey)));
        foreach (var node in status.Nodes)
        {
            foreach (var service in node.Report?.Table.Services ?? [])
            {
                if (groups[service.Name ?? ""].FirstOrDefault() is not { } group || RunnerOf(group) != node.Name)
                    continue;
                if (moved.TryGetValue(group, out var move) && !(move.To is not null && HasSync(group)))
                    Add(hurt, node.Name, service, service.Destinations, server: false, move.To is null ? "group-stopped" : "group-moved");
                else
                    HurtBy(hurt, node.Name, service, [.. operations[(service.Local, service.Protocol)]]);
            }
        }

        return hurt;
    }

    private static void HurtBy(List<HurtConnections> hurt, string node, ServiceReport service, List<IpvsOperation> operations)
    {
        if (operations.OfType<DeleteService>().Any())
            Add(hurt, node, service, service.Destinations, server: false, "service-removed");
        foreach (var gone in operations.OfType<DeleteDestination>())
            Add(hurt, node, service, service.Destinations.Where(d => d.Remote == IpvsCompiler.Endpoint(gone.Destination)), server: true, "server-removed");
        foreach (var changed in operations.OfType<EditDestination>())
            Add(hurt, node, service, service.Destinations.Where(d => d.Remote == IpvsCompiler.Endpoint(changed.Destination.Key) && d.Forward != IpvsadmText.Forward(changed.Destination.Forwarding)), server: true, "forwarding-changed");
    }

    private static void Add(List<HurtConnections> hurt, string node, ServiceReport service, IEnumerable<DestinationReport> destinations, bool server, string why)
    {
        var all = destinations.ToList();
        if (all.Sum(d => (long)d.ActiveConnections) is > 0 and var open)
            hurt.Add(new(node, service.Name ?? service.Local, server ? all[0].Remote : null, open, why));
    }

    /// <summary>The same on every director. A server that is new is shown as it is once it answers.</summary>
    private static IReadOnlyList<IpvsOperation> Table(ClusterStatus status, ClusterTopology before, ClusterTopology after)
    {
        var view = ClusterView.Of(status);
        var health = before.VirtualServices.Concat(after.VirtualServices).Select(service => service.Name).Distinct(StringComparer.Ordinal)
            .ToDictionary(name => name, view.HealthOf, StringComparer.Ordinal);
        bool IsUp(VirtualService service, RealServer server) => health[service.Name].IsUp(service, server);
        var now = IpvsCompiler.Compile(before, before.Groups.Select(g => g.Name), IsUp);
        return IpvsDiff.Compute(now, IpvsCompiler.Compile(after, after.Groups.Select(g => g.Name), IsUp), now.Services.Select(s => s.Service.Key).ToHashSet());
    }

    /// <summary>Groups that leave are stopped, then the table is changed, then groups that come are started.</summary>
    private IEnumerable<PlannedStep> Steps(string node)
    {
        var held = EnabledResources.Of(LocalInterfaces.On(before, node)).Groups.Where(g => RunnerOf(g.Name) == node)
            .ToDictionary(g => g.Name, g => g.Resources, StringComparer.Ordinal);
        var holds = EnabledResources.Of(LocalInterfaces.On(after, node)).Groups
            .Where(g => predicted.FirstOrDefault(p => p.Group == g.Name)?.After == node)
            .ToDictionary(g => g.Name, g => g.Resources, StringComparer.Ordinal);
        IEnumerable<Resource> Changed(Dictionary<string, IReadOnlyList<Resource>> groups) => groups
            .SelectMany(g =>
            g.Value.Skip(held.TryGetValue(g.Key, out var was) && holds.TryGetValue(g.Key, out var now) ? Untouched(g.Key, was, now) : 0))
            .Where(r => !GroupConditions.IsStoredScript(r));
        var stops = Shown(Changed(held).Reverse())
            .Select(r => MigratesTo(r) is { } target ? Migrate((VmResource)r, target) : r.StopStep());
        var starts = Shown(Changed(holds))
            .Select(r => MigratesTo(r) is null ? r.StartStep() : new ManualStep($"resume {r.Name}", ["virsh", "resume", r.Name]));
        var table = after.MayDirect(node) || before.MayDirect(node) ? _table.Select(o => new PlannedStep($"{IpvsadmCommands.NetlinkName(o)} {IpvsadmText.Local(o.ServiceKey)}", IpvsadmCommands.Of(o))) : [];
        return [.. Planned(stops), .. table, .. Planned(starts)];
    }

    private static IEnumerable<PlannedStep> Planned(IEnumerable<ManualStep?> steps) =>
        steps.OfType<ManualStep>().Select(step => new PlannedStep(step.Action, step.Command));

    private static ManualStep Migrate(VmResource machine, string node) =>
        new($"migrate {machine.Name}", ["virsh", "migrate", "--live", "--suspend", machine.Name, LiveMigration.TargetUri(machine, node)]);

    /// <summary>Resources are compared with their secrets, and shown without them.</summary>
    private IReadOnlyList<Resource> Shown(IEnumerable<Resource> resources) => Secrets.Hide(
        new ClusterTopology { Name = "", Groups = [new Group { Name = "", Resources = [.. resources] }] },
            before, after).Groups[0].Resources;

    /// <summary>The node to which the change migrates this virtual machine live; null if it does not.</summary>
    private string? MigratesTo(Resource resource) =>
        resource is VmResource
            && after.Groups.FirstOrDefault(g => LiveMigration.MachineOf(g.Resources)?.Name == resource.Name) is { } group
        && before.Groups.FirstOrDefault(g => g.Name == group.Name) is { } was && GroupHash.Kept(was.Resources, group.Resources) > 0
        && RunnerOf(group.Name) is { } source && predicted.FirstOrDefault(p => p.Group == group.Name)?.After is { } target
            && target != source
            ? target
            : null;

    /// <summary>
    /// A group that only gains or loses resources at its end keeps the others, unless a dependent group may use what goes.
    /// </summary>
    private int Untouched(string group, IReadOnlyList<Resource> was, IReadOnlyList<Resource> now)
    {
        if (was.Count <= now.Count)
            return GroupHash.Kept(was, now);
        var needed = after.Groups.Any(other => RunnerOf(other.Name) is not null
            && other.Constraints.Any(c => c.Group == group && c.Kind != ConstraintKind.Apart && c.Optional != true));
        return needed && was.Skip(now.Count).Any(resource => !resource.EndsWithLease) ? 0 : GroupHash.Kept(now, was);
    }

    private static List<PlannedStep> Bounded(IEnumerable<PlannedStep> steps)
    {
        var all = steps.ToList();
        return all.Count <= MostSteps ? all : [.. all.Take(MostSteps), new("…", Sentence.Text($"and {all.Count - MostSteps} more operations"))];
    }

    private string RoleOf(string node)
    {
        if (after.Nodes.All(n => n.Name != node))
            return "leaving";
        if (before.Nodes.All(n => n.Name != node))
            return "joining";
        return ClusterView.Of(status).ReportOf(node) is not { } now ? "away" : TrialWaves.RunsGroups(now, before) ? "owner" : "idle";
    }

    private string? RunnerOf(string group) => ClusterView.Of(status).OwnerOf(group);

    private bool HasSync(string group) => after.Groups.FirstOrDefault(g => g.Name == group)?.Resources.OfType<DirectorResource>().Any(d => d.SyncDaemon is not null) == true;

    private static string Reason(PredictedGroup group) =>
        group.Candidates.FirstOrDefault(c => c.Node == (group.After ?? group.Before))?.Reason ?? "no-candidate";

    private static List<string> Addresses(ClusterTopology topology, string group) =>
        [.. topology.Groups.Where(g => g.Name == group).SelectMany(g => g.Resources).OfType<IpResource>().Select(r => r.Address)];
}
