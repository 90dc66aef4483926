namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Probe ports and attach commands.</summary>
internal static class CloudRules
{
    /// <summary>Each takes a thread on its owner, and calls to a cloud's API, which limits their rate.</summary>
    private const int MostAttached = 32;

    public static void Check(ClusterTopology topology, Findings findings)
    {
        var (ports, attached) = (new Dictionary<int, string>(), 0);
        var exceeded = CloudBudget.All.Where(budget => budget.Demand(topology) > budget.RequestsPerHour).ToHashSet();
        foreach (var (i, group) in topology.Groups.Index())
        {
            if (group.ProbePort is { } port)
                ProbePort(group, port, ports, $"/groups/{i}/probePort", findings);
            foreach (var (j, resource) in group.Resources.Index())
            {
                if (resource is not IpResource { Attach: { } command } vip)
                    continue;
                var at = $"/groups/{i}/resources/{j}/attach";
                CommandForm.WithPath(command, at, findings);
                Interval(topology, vip, exceeded, $"/groups/{i}/resources/{j}/monitorIntervalMs", findings);
                if (++attached == MostAttached + 1)
                    findings.Error(at, "too-many-attached", $"At most {MostAttached} VIPs can have an attach command.");
            }
        }
    }

    /// <param name="exceeded">The budgets that have no warning yet.</param>
    private static void Interval(ClusterTopology topology, IpResource vip, HashSet<CloudBudget> exceeded, string at, Findings findings)
    {
        if (vip.MonitorIntervalMs == 0)
        {
            findings.Warning(at, "attach-unchecked",
                $"Without checks, a late call of the previous owner can take {vip.Address} away unnoticed, and no standby tests its "
                + $"credentials. Set monitorIntervalMs above 0.");
        }
        else if (CloudBudget.Of(vip) is { } budget && exceeded.Remove(budget))
        {
            var (demand, fairMs) = (budget.Demand(topology), (long)budget.FairInterval(topology).TotalMilliseconds);
            findings.Warning(at, "attach-budget",
                $"The checks would send {budget.Provider} {demand} requests an hour, and their share of its limit is "
                + $"{budget.RequestsPerHour}. The agents therefore check every {fairMs} ms. Raise monitorIntervalMs to that.");
        }
    }

    private static void ProbePort(Group group, int port, Dictionary<int, string> ports, string at, Findings findings)
    {
        findings.Range(at, port, 1, 65_535);
        if (!ports.TryAdd(port, group.Name))
            findings.Error(at, "duplicate-probe-port", $"The group {ports[port]} has this probe port already. Choose another one.");
        if (!group.Resources.Any(resource => resource is IpResource { OnEveryMember: false }))
            findings.Error(at, "probe-without-vip", $"A probe port needs a VIP with one owner. Add the load balancer's address as a VIP.");
    }
}
