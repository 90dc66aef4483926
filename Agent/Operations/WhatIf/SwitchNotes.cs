using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>What a played reboot of the switch has cost beyond its own length, and why.</summary>
internal sealed class SwitchNotes(VirtualCluster cluster, ClusterTopology topology, TimeSpan length, List<VirtualWatchdog> watchdogs)
{
    public IEnumerable<Sentence> All()
    {
        List<Sentence> harms = [.. topology.Groups.SelectMany(Stops), .. Fencings(), .. watchdogs.Select(Reset).OfType<Sentence>()];
        if (harms.Count == 0 && cluster.IsWhole)
            yield return $"Clients get no answer while the switch is down. Its reboot stops no service, and no node is fenced or reset.";
        foreach (var harm in harms.Take(ProblemLimits.Most))
            yield return harm;
        if (HeldThroughout() is [_, ..] held)
            yield return $"The services of {string.Join(", ", held)} are held: they keep running, and resume when the network is back.";
        yield return $"All network links and fence devices are assumed to use this switch. A heartbeat path that avoids it keeps quorum.";
    }

    private static bool StopsService(HostStep step) => !step.Starts && GroupServices.IsService(step.Resource);

    private static List<string> NodesOf(IEnumerable<HostStep> steps) =>
        [.. steps.Select(step => step.Node).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    private IEnumerable<HostStep> ServiceSteps(Group group) =>
        cluster.Steps.Where(step => GroupServices.IsService(step.Resource) && group.Resources.Any(own => own.Name == step.Resource.Name));

    private List<string> HeldThroughout()
    {
        var held = cluster.Told.Where(told => told.Kind == EventKind.GroupHeld).Select(told => told.Data["group"])
            .ToHashSet(StringComparer.Ordinal);
        var undisturbed = topology.Groups.Where(group => held.Contains(group.Name) && !ServiceSteps(group).Any());
        return [.. undisturbed.Select(group => group.Name).Take(ProblemLimits.Most)];
    }

    private IEnumerable<Sentence> Stops(Group group)
    {
        var restartedOn = NodesOf(ServiceSteps(group).SkipWhile(step => step.Starts).Where(step => step.Starts));
        foreach (var alike in NodesOf(ServiceSteps(group).Where(StopsService)).GroupBy(node => LimitOf(group, node)))
        {
            Sentence stop = $"The services of {group.Name} stop on {string.Join(", ", alike)}. {Why(alike.Key)}";
            yield return restartedOn.Count == 0 ? stop : Sentence.Join([stop, $"They start again on {string.Join(", ", restartedOn)}."]);
        }
    }

    /// <summary>A copy stops with its primary role.</summary>
    private HoldLimit LimitOf(Group group, string node)
    {
        var stoppedRoles = cluster.Steps.Where(step => step.Node == node && !step.Starts).Select(step => step.Resource)
            .OfType<PrimaryResource>().Where(role => group.Resources.Any(copy => copy.Name == role.Of)).Select(role => role.Name).ToList();
        return topology.Groups.Where(other => other.Resources.Any(resource => stoppedRoles.Contains(resource.Name))).Prepend(group)
            .Select(one => HoldLimits.Of(topology, one, node, cluster[node]!.Watchdog, cluster.Hosts.SynchronousClones.Contains))
            .MinBy(limit => limit.Length);
    }

    private Sentence Why(HoldLimit limit)
    {
        if (topology.Quorum.Policy is QuorumPolicy.TwoNode or QuorumPolicy.Ping)
            return $"Under this quorum policy a node without its links must let go, because its peer may take over.";
        if (limit.Length > length)
            return $"The timeline shows why.";
        var seconds = (long)limit.Length.TotalSeconds;
        return limit.Bound switch
        {
            HoldBound.NoProofAwaited => (Sentence)$"They are not held, because another node may start them without fencing.",
            HoldBound.FabricFencing => (Sentence)$"They are not held, because storage or network fencing leaves the node running.",
            HoldBound.Watchdog => (Sentence)$"The watchdog limits their hold to {seconds} s: half of its timeout beyond 10 s.",
            HoldBound.AsynchronousPrimary => (Sentence)$"A primary that is not known to be synchronous is held for only {seconds} s.",
            _ => (Sentence)$"timing.holdMs limits their hold to {seconds} s.",
        };
    }

    private IEnumerable<Sentence> Fencings() =>
        cluster.Fenced.Where(node => cluster[node] is { IsOn: false }).Select(node => (Sentence)$"{node} would be fenced.");

    /// <summary>A real stop may take longer than the last one did, so even one that ends in time is worth a word.</summary>
    private Sentence? Reset(VirtualWatchdog watchdog)
    {
        var node = watchdog.Node;
        var seconds = (long)watchdog.ResetsAfter.TotalSeconds;
        if (watchdog.HasReset)
            return $"The watchdog resets {node}, whose services still run {seconds} s after its lease. It is assumed to stay off.";
        if (length > watchdog.ResetsAfter && cluster.Steps.Exists(step => step.Node == node && StopsService(step)))
            return $"The watchdog resets {node} unless its services have stopped {seconds} s after its lease.";
        return null;
    }
}
