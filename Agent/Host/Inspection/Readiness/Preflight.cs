using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Says whether a machine is ready to be a node, and what to do where it is not. Pure.</summary>
public static class Preflight
{
    public static IReadOnlyList<PreflightFinding> Of(MachineFacts machine, string node, ClusterTopology? topology)
    {
        var findings = new List<PreflightFinding>
        {
            machine.Name == node
                ? Good(PreflightCheck.Name, $"{node}")
                : topology?.Nodes.Any(other => other.Name == machine.Name) == true
                ? Warn(PreflightCheck.Name, $"The host name is that of the node {machine.Name}, but the agent runs as {node}. If this "
                    + $"machine is a clone, stop its agent and run join --replace, or enroll --replace with a portal.")
                : Warn(PreflightCheck.Name, $"The host name is {machine.Name}. Run hostnamectl hostname {node} so that logs and dashboard use the same name."),
            machine.ClockIsSynchronised
                ? Good(PreflightCheck.Time, $"the clock is synchronised")
                : Warn(PreflightCheck.Time, $"The clock is not synchronised, so events of several nodes may appear in the wrong order. Start chrony or systemd-timesyncd. Failover does not depend on it."),
            OfKernel(machine),
        };
        if (topology is not null && topology.MayDirect(node) && topology.VirtualServices.Count > 0)
        {
            findings.Add(machine.HasIpvs
                ? Good(PreflightCheck.Modules, $"ip_vs is available")
                : machine.IpvsStandIn is { } standIn ? Warn(PreflightCheck.Modules, standIn)
                : new(PreflightCheck.Modules, "bad", Sentence.Text(machine.WhyNoIpvs)));
        }

        findings.Add(machine.Rivals.Count == 0
            ? Good(PreflightCheck.Daemons, $"none is running")
            : new(PreflightCheck.Daemons, "bad", Sentence.Text($"Running alongside the agent and changing the same addresses or tables: {string.Join(", ", machine.Rivals)}. Stop and disable them (systemctl disable --now).")));
        return findings;
    }

    /// <param name="unresolved">The first node whose name has no address here; null: all have.</param>
    public static PreflightFinding OfNames(string? unresolved) => unresolved is null
        ? Good(PreflightCheck.Resolution, $"the names of all nodes resolve")
        : Warn(PreflightCheck.Resolution, $"The name {unresolved} does not resolve here. Add the nodes to /etc/hosts or DNS where scripts or fence agents use their names. Heartbeats use addresses, not names.");

    /// <summary>By what has really arrived: of a firewall nothing else can be known.</summary>
    /// <param name="unusable">The warnings of paths that could not be opened.</param>
    public static PreflightFinding OfPorts(ClusterTopology topology, IReadOnlyList<PeerReport> peers, IReadOnlyList<string> unusable)
    {
        foreach (var path in topology.Paths.Where(p => p.Kind != PathKind.Serial && p.Interface != LocalInterfaces.None))
        {
            if (WarningDescriptors.Names(unusable, NodeWarning.PathUnusable, path.Name))
                return Warn(PreflightCheck.Ports, $"UDP port {path.Port} of path {path.Name} cannot be opened; the node's warning says why. ss -ulpn shows which process uses it.");
            if (peers.Count > 0 && peers.SelectMany(peer => peer.Paths).All(heard => heard.Path != path.Name || heard.State == PathState.Unknown))
                return Warn(PreflightCheck.Ports, $"Nothing has arrived on path {path.Name} yet. If other agents run, let UDP port {path.Port} through the firewalls.");
        }

        return Good(PreflightCheck.Ports, $"heartbeats arrive on every path");
    }

    private static PreflightFinding OfKernel(MachineFacts machine) => machine switch
    {
        { HasGate: false, GateLimitation: { } reason } => Warn(PreflightCheck.Kernel,
            $"The VIP filter is unavailable ({reason}), so a failover may take four seconds longer."),
        { HasGate: false } => Warn(PreflightCheck.Kernel,
            $"{machine.Release} cannot run the VIP filter (nftables inet, arp and fib), so a failover may take four seconds longer."),
        { GateLimitation: { } reason } => Warn(PreflightCheck.Kernel,
            $"The VIP filter lacks eBPF ({reason}): a firewall reload lifts it while the agent hangs. See docs/agent.md."),
        _ => Good(PreflightCheck.Kernel, $"{machine.Release}"),
    };

    private static PreflightFinding Good(string check, Sentence detail) => new(check, "good", Sentence.Text(detail));

    private static PreflightFinding Warn(string check, Sentence detail) => new(check, "warn", Sentence.Text(detail));
}
