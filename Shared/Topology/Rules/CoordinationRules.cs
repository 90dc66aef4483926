namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>What a coordinated clone needs of its cluster.</summary>
internal static class CoordinationRules
{
    /// <summary>Their states travel in one heartbeat.</summary>
    private const int MostCopies = 32;

    public const int LongestNotifyMs = 3_600_000;

    public static void Check(OcfResource ocf, ClusterTopology topology, string at, Findings findings)
    {
        if (ocf.NotifyTimeoutMs is { } timeout && (ocf.Coordinated != true || timeout is < 0 or > LongestNotifyMs))
            findings.Error(at + "/notifyTimeoutMs", "notify-timeout",
                $"notifyTimeoutMs needs coordinated: true, and a value from 0 to {LongestNotifyMs}.");
        if (ocf.CommitAlone is not null && ocf is not { Coordinated: true, Type: "pgsqlms" })
            findings.Error(at + "/commitAlone", "commit-alone", $"commitAlone needs a clone of the type pgsqlms with coordinated: true.");
        if (ocf.Coordinated != true)
            return;
        at += "/coordinated";
        if (ocf.Promotable != true || ocf.Parameters.ContainsKey("drbd_resource"))
            findings.Error(at, "coordinated-not-promotable",
                $"Only a promotable clone other than DRBD can be coordinated. Remove coordinated from {ocf.Name}, or make it promotable.");
        if (topology.Quorum is not { Policy: QuorumPolicy.Majority or QuorumPolicy.Witness, NoQuorum: NoQuorumPolicy.Stop })
            findings.Error(at, "coordinated-without-majority",
                $"A majority must store the attributes of {ocf.Name}. Use the quorum policy majority or witness, "
                + $"and stop without quorum.");
        var copies = topology.Groups.Sum(group => group.Resources.Count(resource => resource is OcfResource { Coordinated: true })
            * (group.PreferredOnly ? group.Preferences.Count : topology.Nodes.Count));
        if (copies > MostCopies)
            findings.Error(at, "coordinated-too-many",
                $"A cluster can have {MostCopies} coordinated copies, not {copies}. Limit the clones to fewer nodes with preferredOnly.");
    }
}
