using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;

namespace ClusterPortal.Shared.Remedies;

/// <summary>The descriptor of each <see cref="NodeWarning"/>. One that is only info says why the cluster is healthy with it.</summary>
public static class WarningDescriptors
{
    private static readonly Dictionary<string, WarningDescriptor> ByCode = new WarningDescriptor[]
    {
        // Failover stays safe and only takes longer.
        new(NodeWarning.NoGate, Info, WholeNode,
            $"Use a kernel with the nftables families \"inet\" and \"arp\" and the \"fib\" expression. Until then, failover takes 4 "
            + $"s longer."),
        new(NodeWarning.GateRefused, Warning, WholeNode,
            $"Read the kernel's error in the warning. The agent needs nftables and the capability \"CAP_NET_ADMIN\". The node takes "
            + $"no VIP until this is fixed."),
        new(NodeWarning.GateShared, Warning, WholeNode,
            $"Put the VIPs of both agents into one cluster, or give each agent a network namespace of its own. Then restart this agent."),

        // The effect is a problem of its own: not-balanced, or a failing condition of the director's group.
        new(NodeWarning.NoIpvs, Info, WholeNode, ProblemRemedies.LoadIpvs),
        new(NodeWarning.Forwarding, Warning, WholeDetail,
            $"The warning names the kernel setting and the error. In a container, the agent needs a writable \"/proc/sys\"."),
        new(NodeWarning.Sync, Warning, WholeDetail,
            $"Check \"syncDaemon.interface\" in the topology. \"ipvsadm -L --daemon\" lists the sync daemons; stop any that were "
            + $"started by hand."),
        new(NodeWarning.NoKeys, Warning, WholeNode, $"Restore its connection to the portal, or enrol it again."),
        new(NodeWarning.NoRevision, Warning, WholeNode,
            $"Restore its connection to the portal. The \"portal\" line of \"clusterportal-agent status\" says what prevents it."),

        // The portal's topology has the node, so revision-behind says whether this is a fault.
        new(NodeWarning.NotInTopology, Info, WholeNode, $"Add it on the Nodes page, or stop its agent."),
        new(NodeWarning.Dismissed, Warning, WholeNode,
            $"If the machine has left for good, uninstall its agent. Otherwise add the node to the topology if it is missing, and "
            + $"enrol it again."),
        new(NodeWarning.FormerNode, Warning, WholeNode,
            $"Stop or uninstall the agent on that machine, or enrol it again."),
        new(NodeWarning.Cloned, Warning, WholeNode,
            $"The portal follows the first address in the warning and refuses the second. Find out which machine is the copy. Stop "
            + $"its agent, or enrol it as a node of its own. The warning ends about 20 s later."),

        // A voter may lack a cross-over link. The loss of a path that has worked is path-down.
        new(NodeWarning.PathUnusable, Info, BeforeColon,
            $"Check that the path's interface and address exist on the node, and that no other program uses the port: \"ss -ulpn\"."),

        // A property of the design, which failover readiness lists as a risk.
        new(NodeWarning.PathsShareWire, Info, BeforeColon, $"Move one of the paths to a separate interface and switch."),
        new(NodeWarning.GracefulRestart, Warning, WholeDetail, $"Turn graceful restart off for that BGP session."),
        new(NodeWarning.DuplicateAddress, Critical, BeforeColon,
            $"Find the host by the MAC address in the warning and remove the VIP there. If it is a real server for direct routing, "
            + $"set \"net.ipv4.conf.all.arp_ignore=1\" and \"net.ipv4.conf.all.arp_announce=2\" on it. If it is a lost node, restore "
            + $"the heartbeats instead."),
        new(NodeWarning.PeerUnheard, Critical, FirstWord,
            $"Open the heartbeats' UDP port (694 by default) in the firewall of both nodes. Check that both agents run, and that "
            + $"each node has the address that the topology gives it."),
        new(NodeWarning.OtherCluster, Critical, FirstWord,
            $"Keep the cluster that serves the VIPs. On the other node, stop the agent and run \"clusterportal-agent join --replace\" "
            + $"with that cluster's secret. If it runs from a file, correct its secret instead. With a portal, enrol the node again."),
        new(NodeWarning.ForeignAddress, Warning, WholeDetail,
            $"If the host needs the address, remove the VIP from the topology. Otherwise remove the address with \"ip address "
            + $"delete\", and from the host's network configuration."),

        // It is over, and cost no lease.
        new(NodeWarning.LoopLate, Info, WholeNode,
            $"Reduce CPU load, swapping or VM pauses on the node, or raise keepalive and deadtime under Settings."),

        // An operator has asked for it.
        new(NodeWarning.Drill, Info, WholeNode,
            $"Wait for it to end, cancel it on the Operations page, or run \"clusterportal-agent drill 0\" on the node."),
        new(NodeWarning.LeftOver, Critical, BeforeColon,
            $"Stop the resource named in the warning by hand. The node then rejoins the cluster."),
        new(NodeWarning.UnorderedCopy, Critical, GroupOfResources,
            $"Check which copy is in use, stop the other, and disable its unit. If nothing runs there, make the monitor test its own"
            + $" node and not the VIP."),
        new(NodeWarning.CopyAdopted, Warning, GroupOfResources,
            $"Clear the group's fail count to end the warning. To relocate a group, move it through the cluster."),

        // An operator has asked for it.
        new(NodeWarning.EditDeferred, Info, FirstWord,
            $"Make the group managed and end the node's maintenance, and the change is applied. A rollback leaves the group "
            + $"untouched."),

        // It ends by itself. If a node fails meanwhile, failover-delayed follows.
        new(NodeWarning.LongLease, Info, WholeNode, $"Wait. The shorter deadtime applies once those leases have expired."),
        new(NodeWarning.FailoverDelayed, Warning, FirstWord, $"Bring that node back, or wait. A lease cannot be shortened safely."),
        new(NodeWarning.WatchdogRefused, Warning, WholeNode,
            $"Check that the device exists (\"modprobe softdog\" provides one) and that no other program, such as systemd or sbd, "
            + $"has it open."),
        new(NodeWarning.NoCarrier, Critical, BeforeColon,
            $"Check the cable and the switch port, or move the group. With \"trackCarrier: false\" it does not move by itself."),
        new(NodeWarning.RouteShadowed, Warning, BeforeColon,
            $"Correct the \"prefixLength\" of the VIP."),
        new(NodeWarning.Flapping, Warning, BeforeColon,
            $"Find out why it keeps failing. The warning ends 5 minutes after the last failure, or when you clear the group's fail count."),
        new(NodeWarning.BadSetting, Warning, WholeDetail,
            $"Correct the line in \"agent.conf\", then run \"clusterportal-agent restart\"."),
        new(NodeWarning.FileNotApplied, Warning, WholeNode,
            $"Do what the warning says, and give every node the same file and secret. The cluster keeps its topology meanwhile."),
        new(NodeWarning.ReportTrimmed, Warning, WholeNode, $"Fix the warnings and drift entries that are shown. The others then appear."),
        new(NodeWarning.ReplicaFrozen, Critical, FirstWord,
            $"DRBD has lost its peer, and waits until a majority has recorded that the peer is stale. The warning says what is "
            + $"missing. Repairing the replication link also ends the wait."),
        new(NodeWarning.ReplicaLost, Critical, FirstWord,
            $"If the original disk still exists, put it back. Otherwise run \"clusterportal-agent drbd-accept-copy GROUP\" on the node "
            + $"with the best copy; the writes that it lacks are lost."),
        new(NodeWarning.ReplicaSplit, Critical, FirstWord,
            $"Run \"drbdadm connect RESOURCE\" on both nodes. If the kernel log reports a split-brain, run \"drbdadm connect "
            + $"--discard-my-data RESOURCE\" on the secondary instead; its own changes are lost."),
        new(NodeWarning.ReplicaDegraded, Warning, FirstWord,
            $"Start the other copy or repair the replication link, and let DRBD resynchronise. If the only current copy is gone for "
            + $"good, run \"clusterportal-agent drbd-accept-copy GROUP\" on the other node; the writes that it lacks are lost."),
        new(NodeWarning.RecordsUnconfirmed, Critical, WholeNode,
            $"Roll the change back, start the absent nodes, and repeat the change when they have rejoined. If they are off for good, "
            + $"run \"clusterportal recover\" on one remaining node. That gives up what only they have recorded."),
        new(NodeWarning.ToolRefused, Warning, BeforeColon,
            $"The OCF agent needs a Pacemaker call that is not supported, or more attributes than the limits allow. Change its "
            + $"parameters or use another agent, then restart its group."),
        new(NodeWarning.CopyBehind, Warning, BeforeColon,
            $"Fix the cause that the warning or the database's log on that node names. If nothing arrives, check the network, the "
            + $"replication password and the primary's access rules."),
        new(NodeWarning.CopyNeedsRebuild, Warning, BeforeColon, Rebuild("CLONE")),
        new(NodeWarning.NoCurrentCopy, Warning, BeforeColon, Choose("CLONE")),
        new(NodeWarning.CannotCommit, Critical, BeforeColon,
            $"If standbys are missing, bring one back: start its node, end its standby mode, or follow the remedy for its copy. "
            + $"Otherwise end the cause that the server names, such as a full disk, a memory limit or a read-only setting."),
        new(NodeWarning.DiskRefuses, Warning, WholeNode,
            $"Free some space in the agent's state directory, or remount its file system read-write."),
        new(NodeWarning.CannotFork, Warning, WholeNode,
            $"End the program that has too many processes or threads, or raise the limit: \"TasksMax\" of a unit or slice, "
            + $"\"pids.max\" of a container, or \"kernel.pid_max\"."),
        new(NodeWarning.AlertUndelivered, Warning, BeforeColon,
            $"Repair or remove that recipient, and run \"clusterportal alerts test\". The warning ends when a message arrives."),
        new(NodeWarning.DiskLow, Warning, WholeNode, $"Free some space on the file system of the agent's state directory."),
        new(NodeWarning.StateUnwritable, Warning, WholeNode,
            $"Repair the disk of the state directory, remount it read-write, or free some space."),
        new(NodeWarning.StandbyNotStored, Warning, WholeNode,
            $"Repair the disk of the state directory before the agent restarts. The agent keeps trying to store the change."),
        new(NodeWarning.RevisionReplaced, Critical, FirstWord,
            $"Its edit may be lost. Print it with export --revision on that node, then apply the topology that you want."),

        // The agent has set the file aside and works without it.
        new(NodeWarning.StateDamaged, Info, FirstWord, $"Check the node's disk. The portal sends the topology and the keys again."),
    }.ToDictionary(descriptor => descriptor.Code, StringComparer.Ordinal);

    /// <summary>Null for an unknown code.</summary>
    public static WarningDescriptor? Find(string code) => ByCode.GetValueOrDefault(code);

    /// <summary>For a warning as a node reports it. Nothing shows that a newer agent's unknown code is harmless.</summary>
    public static WarningDescriptor Of(string warning) => NodeWarning.CodeOf(warning) is var code && Find(code) is { } known ? known
        : new(code, Warning, WholeNode,
            $"This version does not know the warning {code}. Upgrade it, or read the manual of the node's agent.");

    /// <summary>One of the warnings has this code and is about this item.</summary>
    public static bool Names(IEnumerable<string> warnings, string code, string item) =>
        warnings.Any(warning => NodeWarning.CodeOf(warning) == code && Of(warning).ItemOf(warning) == item);

    /// <summary>With real names in its commands.</summary>
    internal static Sentence RemedyOf(string warning, ClusterTopology topology)
    {
        var (usual, disk) = (Of(warning), Of(warning).ItemOf(warning) ?? "");
        var clone = topology.Groups.FirstOrDefault(group => group.Resources.OfType<OcfResource>()
            .Any(resource => resource.Promotable == true && resource.Parameters.GetValueOrDefault("drbd_resource") == disk))?.Name;
        return usual.Code switch
        {
            NodeWarning.ReplicaDegraded or NodeWarning.ReplicaLost when clone is null => ProblemRemedies.SeeGuide(usual.Code),
            NodeWarning.ReplicaSplit =>
                $"Run \"drbdadm connect {disk}\" on both nodes. If the kernel log reports a split-brain, run \"drbdadm connect "
                + $"--discard-my-data {disk}\" on the secondary instead; its own changes are lost.",
            NodeWarning.ReplicaDegraded =>
                $"Start the other copy or repair the replication link, and let DRBD resynchronise. If the only current copy is gone for "
                + $"good, run \"clusterportal-agent drbd-accept-copy {clone}\" on the other node; the writes that it lacks are lost.",
            NodeWarning.ReplicaLost =>
                $"If the original disk still exists, put it back. Otherwise run \"clusterportal-agent drbd-accept-copy {clone}\" on the "
                + $"node with the best copy; the writes that it lacks are lost.",
            NodeWarning.CopyNeedsRebuild => Rebuild(disk),
            NodeWarning.NoCurrentCopy when KeyedText.Of(warning)?.Contains("database.unconfirmed") == true =>
                $"Start a standby. Or run \"clusterportal accept-copy {disk}\" on the last primary, which loses nothing unless its disk "
                + $"has been restored or rolled back.",
            NodeWarning.NoCurrentCopy => Choose(disk),
            _ => usual.Remedy,
        };
    }

    private static Sentence Rebuild(string clone) =>
        $"Run \"clusterportal-agent rebuild {clone}\" on that node. It copies the primary's data, and keeps the old data.";

    private static Sentence Choose(string clone) =>
        $"Start any missing copies: switch their nodes on, or end their standby mode. Otherwise run "
        + $"\"clusterportal-agent accept-copy {clone}\" on the node whose data you want; the writes that it lacks are lost. "
        + $"Among copies of one database, choose the highest offset.";

    private static string? WholeNode(string detail) => null;

    private static string WholeDetail(string detail) => detail;

    private static string FirstWord(string detail) => detail.Split(' ', 2)[0];

    private static string BeforeColon(string detail) => detail.Split(": ", 2)[0];

    /// <summary>Of "a, b of GROUP …". The list of resources changes while the warning lasts.</summary>
    private static string GroupOfResources(string detail) => FirstWord(detail.Split(" of ", 2)[^1]);
}
