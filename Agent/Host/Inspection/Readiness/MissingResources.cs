using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Finds the scripts, units and agents that this node lacks for its groups, checks, fencing and alerts.</summary>
public static class MissingResources
{
    private const int MostListed = 10;

    /// <summary>Null when the node may run no resource that needs any.</summary>
    public static PreflightFinding? Of(ClusterTopology topology, string node)
    {
        var resources = topology.Groups.Where(g => !g.Disabled && Planner.IsCandidate(topology, g, node))
            .SelectMany(g => g.Resources.Where((r, place) => r is not CommandResource || !g.Resources.Take(place).Any(MayBringPrograms)))
            .Where(r => !r.EndsWithLease && !GroupConditions.IsStoredScript(r)).ToList();
        var devices = topology.FenceDevices.Where(d => d.Nodes.Any(n => n != node)).ToList();
        var alertPrograms = MaySendAlerts(topology, node) ? topology.Alerts.Command?.Take(1).ToList() ?? [] : [];
        var checks = CheckPrograms.Of(topology, node);
        if (resources.Count + devices.Count + alertPrograms.Count + checks.Count == 0)
            return null;
        var missing = string.Join(", ", resources.Select(r => ResourceKinds.Missing(r) is { } what ? $"{what} ({r.Name})" : null)
            .Concat(devices.Select(d => ProgramRun.Find(d.Agent) is null ? $"{d.Agent} ({d.Name})" : null))
            .Concat(alertPrograms.Select(program => ProgramRun.Find(program) is null ? $"{program} (alerts.command)" : null))
            .Concat(checks.Select(check => ProgramRun.CanStart(check.Program) ? null : $"{check.Program} ({check.Owner})"))
            .OfType<string>().Take(MostListed));
        foreach (var clone in missing.Length == 0 ? resources.OfType<OcfResource>() : [])
        {
            if (PacemakerCalls.BrokenLibrary(clone, KindSurroundings.DefaultOcfRoot) is { } library)
            {
                return new(PreflightCheck.Resources, "warn", Sentence.Text(
                    $"{library} has the syntax error of resource-agents 4.16.0, so {clone.Name} finds no primary. Upgrade that package."));
            }
        }

        var enabled = string.Join(", ", resources.OfType<SystemdResource>().Where(GroupTakeover.OutlivesAgent)
            .Select(r => r.Unit).Where(SystemdUnit.IsEnabled).Take(MostListed));
        if (missing.Length == 0 && enabled.Length > 0)
        {
            return new(PreflightCheck.Resources, "warn", Sentence.Text(
                $"Enabled on this node, so each boot starts a copy outside the cluster's control: {enabled}. Run systemctl disable."));
        }

        var calls = string.Join(", ", resources.OfType<OcfResource>()
            .SelectMany(r => PacemakerCalls.Of(r).Select(tool => $"{tool} ({r.Name})")).Take(MostListed));
        if (missing.Length == 0 && calls.Length > 0)
        {
            return new(PreflightCheck.Resources, "warn", Sentence.Text(
                $"OCF agents name tools of Pacemaker whose calls may fail here: {calls}. Test a failover before you rely on them."));
        }

        return missing.Length == 0
            ? new(PreflightCheck.Resources, "good", Sentence.Text($"all scripts, units and agents are installed"))
            : new(PreflightCheck.Resources, "bad",
                Sentence.Text($"Not installed on this node: {missing}. Install them, or correct the resources."));
    }

    /// <summary>A standby first runs the alert command when the owner has died. Other nodes run it only if no such node is left.</summary>
    private static bool MaySendAlerts(ClusterTopology topology, string node) => topology.MayDirect(node) && node != topology.Quorum.Witness;

    /// <summary>A command after a mount may lie on it.</summary>
    private static bool MayBringPrograms(Resource resource) => resource.Has(ResourceTraits.Mounts);
}
