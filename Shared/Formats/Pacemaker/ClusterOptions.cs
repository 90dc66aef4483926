using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>The cluster's properties, and the parts of the configuration that have nothing to do with resources.</summary>
internal sealed class ClusterOptions
{
    public ClusterOptions(Cib cib)
    {
        Properties = cib.Settings(cib.All("cluster_property_set"), RuleSubject.None);
        Symmetric = Properties.Flag("symmetric-cluster") ?? true;
        Maintenance = Properties.Flag("maintenance-mode") ?? false;
        StopAll = Properties.Flag("stop-all-resources") ?? false;
        Fencing = Properties.Flag("fencing-enabled", "stonith-enabled") ?? true;
        Managed = Properties.Flag("is-managed-default") ?? true;
        Stickiness = Properties.Score("default-resource-stickiness") ?? 0;
        TimeoutMs = Properties.Duration("default-action-timeout") ?? 20_000;
        Name = Properties.Peek("cluster-name") ?? "";
        IgnoreTuning();
        ReadWatchdog();
        ReadRest(cib);
    }

    public CibSettings Properties { get; }

    /// <value>False: a resource runs only where a location allows it.</value>
    public bool Symmetric { get; }

    public bool Maintenance { get; }

    public bool StopAll { get; }

    public bool Fencing { get; }

    public bool UsesWatchdog { get; private set; }

    public bool Managed { get; }

    public int Stickiness { get; }

    public int TimeoutMs { get; }

    public string Name { get; }

    /// <param name="allFenced">Every node has a fence device, without which running on without quorum is refused.</param>
    public NoQuorumPolicy NoQuorum(int voters, bool allFenced, bool needsMajority)
    {
        if (Properties.Pair("no-quorum-policy") is not { } pair)
            return NoQuorumPolicy.Stop;
        var policy = pair.Value.ToLowerInvariant();
        if (policy is "ignore" or "freeze" && needsMajority)
            pair.Warn($"A partition without quorum stops its resources, because a coordinated clone needs a majority.");
        else if (policy is "ignore" or "freeze" && voters <= 2)
            pair.Translated($"The survivor of a pair has quorum here, so it runs everything.");
        else if (policy is "ignore" or "freeze" && allFenced)
            return policy is "ignore" ? NoQuorumPolicy.Ignore : NoQuorumPolicy.Freeze;
        else if (policy is "ignore")
            pair.Warn($"A minority stops its resources, unless every node has a fence device or the quorum policy is ping.");
        else if (policy is "freeze")
            pair.Warn($"A partition without quorum stops its resources. To keep them running, every node needs a fence device.");
        else if (policy is not "stop")
            pair.Warn($"A partition without quorum stops its resources. It neither demotes them only, nor fences itself.");
        return NoQuorumPolicy.Stop;
    }

    private void IgnoreTuning()
    {
        Properties.Ignore(
            "dc-version cluster-infrastructure cluster-name last-lrm-refresh expected-quorum-votes probe_complete",
            $"Pacemaker's own bookkeeping.");
        Properties.Ignore(
            "dc-deadtime election-timeout join-finalization-timeout join-integration-timeout shutdown-escalation crmd-integration-timeout "
            + "crmd-finalization-timeout crmd-transition-delay transition-delay transition-idle-timeout pe-error-series-max "
            + "pe-warn-series-max pe-input-series-max cluster-delay cluster-recheck-interval batch-limit load-threshold node-action-limit "
            + "cluster-ipc-limit remove-after-stop short-resource-names node-pending-timeout concurrent-fencing stonith-max-attempts "
            + "fencing-max-attempts fence-reaction fencing-reaction enable-startup-probes shutdown-lock-limit "
            + "node-health-base node-health-green node-health-yellow node-health-red",
            $"It tunes Pacemaker's own daemons.");
        Properties.Ignore("priority-fencing-delay", $"In a pair, the node that runs more always fences first.");
        Properties.Ignore("enable-acl", $"The portal's roles control access.");
        foreach (var name in (string[])["stop-orphan-resources", "stop-orphan-actions",
            "stop-removed-resources", "cancel-removed-actions"])
            Properties.Accept(name, "true");
        if (Properties.Flag("start-failure-is-fatal") is false)
            Properties.Pair("start-failure-is-fatal")!.Warn(
                $"A failed start moves the group at once, instead of being tried again on that node.");
        if (Properties.Flag("startup-fencing") is false && Fencing)
            Properties.Pair("startup-fencing")!.Warn(
                $"After a cold start, services wait until a missing node is fenced or confirmed to be off.");
        Properties.Accept("shutdown-lock", "false");
        Properties.Accept("migration-limit", "-1");
        Properties.Accept("default-resource-failure-stickiness", "0");
        Properties.Accept("node-health-strategy", "none");
        if (Properties.Pair("placement-strategy") is { Value: not "default" } strategy)
            strategy.Warn($"Capacities are not considered, so a node may get more than it can run. Spread the groups with preferences.");
    }

    private void ReadWatchdog()
    {
        var timeout = Properties.Pair("fencing-watchdog-timeout", "stonith-watchdog-timeout");
        UsesWatchdog = Fencing && timeout is not null && CibValues.Milliseconds(timeout.Value) is not 0;
        var pair = Properties.Flag("have-watchdog") is true ? Properties.Pair("have-watchdog") : UsesWatchdog ? timeout : null;
        pair?.Warn($"sbd's watchdog is not taken over. Disable sbd and set watchdog in agent.conf, unless fence_sbd is used.");
    }

    private static void ReadRest(Cib cib)
    {
        foreach (var status in cib.All("status"))
            status.Ignore($"The state of the running cluster is not part of its configuration.");
        foreach (var acls in cib.All("acls"))
            acls.Ignore($"The portal's roles control access.");
        foreach (var alert in cib.All("alert"))
            alert.Drop($"This alert agent is no longer called. Set up mail, webhooks or notify commands instead.");
        foreach (var utilization in cib.All("utilization"))
            utilization.Ignore($"Capacities count only with a placement-strategy.");
        foreach (var set in cib.All("cluster_property_set").Where(s => s.Id is not ("cib-bootstrap-options" or "")))
        {
            // mysql, pgsql, redis and SAPHana keep their state in property sets of their own.
            foreach (var pair in set.All("nvpair").Where(p => p.Name.Contains('_', StringComparison.Ordinal) && !p.Taken))
                pair.Drop(AgentState.Lost(pair.Name));
        }
    }
}
