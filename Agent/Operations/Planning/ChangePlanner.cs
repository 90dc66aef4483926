using System.Net;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>Puts a prediction into the words of a plan: each node's steps, the moves, and the connections that break.</summary>
/// <param name="predicted">The groups of <paramref name="outcome"/>, corrected for what a prediction cannot see.</param>
internal sealed class ChangePlanner(
    ClusterStatus status, ClusterTopology before, ClusterTopology after, ChangeOutcome outcome, IReadOnlyList<PredictedGroup> predicted)
{
    private const int MostSteps = 1_000;

    private readonly TableChange _table = new(ClusterView.Of(status), before, after);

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
        foreach (var gone in before.Groups.Where(g => after.Groups.All(a => a.Name != g.Name) && RunnerOf(g.Name) is not null))
            moves.Add(new(gone.Name, RunnerOf(gone.Name), To: null, "removed", Addresses(before, gone.Name)));
        return moves;
    }

    /// <summary>A note for each group that stays on its node but is stopped and started again.</summary>
    public IEnumerable<string> Restarts() =>
        predicted.Where(g => g.After is not null && g.Before == g.After && outcome.Serving.Of(Served.Group(g.Group), Served.Group(g.Group))
            is not null)
        .Select(g => Sentence.Text($"This change restarts the whole group {g.Group}. Its clients are interrupted meanwhile."));

    public IReadOnlyList<HurtConnections> Hurt()
    {
        var moved = Moves().Where(m => m.From is not null).ToDictionary(m => m.Group, StringComparer.Ordinal);
        return _table.Hurt(group => !moved.TryGetValue(group, out var move) ? null
            : move.To is null ? "group-stopped"
            : HasSync(group) ? null : "group-moved");
    }

    /// <summary>What the node's executor did in the prediction. The table is changed before the first start.</summary>
    private IEnumerable<PlannedStep> Steps(string node)
    {
        var (was, now) = (Resources(before), Resources(after));
        var waiting = predicted.Where(g => g.After is null).Select(g => g.Group)
            .Except(outcome.Answer.Groups.Where(g => g.After is null).Select(g => g.Group), StringComparer.Ordinal).ToList();
        var done = outcome.Steps.Where(step => step.Node == node && !GroupConditions.IsStoredScript(step.Resource))
            .Select(step => (step.Starts, Found: (step.Starts ? now : was)[Key(step.Resource)].FirstOrDefault((Group: "", step.Resource))))
            .Where(step => !waiting.Contains(step.Found.Group) && step.Found.Resource is not CommandResource { Stop: [] }).ToList();
        var steps = done.Zip(Shown(done.Select(step => step.Found.Resource)),
            (step, resource) => (step.Starts, Step: Manual(step.Found.Group, resource, step.Starts))).ToList();
        var stops = steps.TakeWhile(step => !step.Starts).Count();
        var table = (after.MayDirect(node) || before.MayDirect(node) ? _table.Operations : [])
            .Select(o => new PlannedStep($"{IpvsadmCommands.NetlinkName(o)} {IpvsadmText.Local(o.ServiceKey)}", IpvsadmCommands.Of(o)));
        // A start that fails is tried again and again.
        return [.. Planned(steps.Take(stops).Select(s => s.Step)), .. table, .. Planned(steps.Skip(stops).Select(s => s.Step)).Distinct()];

        ILookup<string, (string Group, Resource Resource)> Resources(ClusterTopology topology) => LocalInterfaces.On(topology, node).Groups
            .SelectMany(group => group.Resources.Select(resource => (group.Name, resource)))
            .ToLookup(found => Key(found.resource), StringComparer.Ordinal);
    }

    private static string Key(Resource resource) => resource is IpResource vip ? $"ip {IPAddress.Parse(vip.Address)}" : resource.Name;

    private ManualStep? Manual(string group, Resource resource, bool starts)
    {
        if (resource is not VmResource machine || !outcome.Serving.HasMigrated(group)
            || predicted.FirstOrDefault(g => g.Group == group)?.After is not { } target)
            return starts ? resource.StartStep() : resource.StopStep();
        return starts ? new($"resume {machine.Name}", ["virsh", "resume", machine.Name]) : Migrate(machine, target);
    }

    private static IEnumerable<PlannedStep> Planned(IEnumerable<ManualStep?> steps) =>
        steps.OfType<ManualStep>().Select(step => new PlannedStep(step.Action, step.Command));

    private static ManualStep Migrate(VmResource machine, string node) =>
        new($"migrate {machine.Name}", ["virsh", "migrate", "--live", "--suspend", machine.Name, LiveMigration.TargetUri(machine, node)]);

    /// <summary>Resources are compared with their secrets, and shown without them.</summary>
    private IReadOnlyList<Resource> Shown(IEnumerable<Resource> resources) => Secrets.Hide(
        new ClusterTopology { Name = "", Groups = [new Group { Name = "", Resources = [.. resources] }] },
            before, after).Groups[0].Resources;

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
