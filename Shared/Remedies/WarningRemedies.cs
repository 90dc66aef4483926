using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Remedies;

/// <summary>What to do about each <see cref="NodeWarning"/>.</summary>
internal static class WarningRemedies
{
    /// <summary>Null for an unknown code, such as a newer agent's.</summary>
    public static Sentence? For(string code) => code switch
    {
        NodeWarning.NoGate =>
            $"Use a kernel with the nftables families \"inet\" and \"arp\" and the \"fib\" expression. Until then, failover takes 4 "
            + $"s longer.",
        NodeWarning.GateRefused =>
            $"Read the kernel's error in the warning. The agent needs nftables and the capability \"CAP_NET_ADMIN\". The node takes "
            + $"no VIP until this is fixed.",
        NodeWarning.NoIpvs => ProblemRemedies.LoadIpvs,
        NodeWarning.Forwarding =>
            $"The warning names the kernel setting and the error. In a container, the agent needs a writable \"/proc/sys\".",
        NodeWarning.Sync =>
            $"Check \"syncDaemon.interface\" in the topology. \"ipvsadm -L --daemon\" lists the sync daemons; stop any that were "
            + $"started by hand.",
        NodeWarning.NoKeys => $"Restore its connection to the portal, or enrol it again.",
        NodeWarning.NoRevision =>
            $"Restore its connection to the portal. The \"portal\" line of \"clusterportal-agent status\" says what prevents it.",
        NodeWarning.NotInTopology => $"Add it on the Status page, or stop its agent.",
        NodeWarning.Dismissed =>
            $"If the machine has left for good, uninstall its agent. Otherwise add the node to the topology if it is missing, and "
            + $"enrol it again.",
        NodeWarning.FormerNode =>
            $"Stop or uninstall the agent on that machine, or enrol it again. An agent older than 0.4.0 does not learn of its removal, "
            + $"and may hold VIPs.",
        NodeWarning.Cloned =>
            $"The portal follows the first address in the warning and refuses the second. Find out which machine is the copy. Stop "
            + $"its agent, or enrol it as a node of its own. The warning ends about 20 s later.",
        NodeWarning.PathUnusable =>
            $"Check that the path's interface and address exist on the node, and that no other program uses the port: \"ss -ulpn\".",
        NodeWarning.PathsShareWire => $"Move one of the paths to a separate interface and switch.",
        NodeWarning.GracefulRestart => $"Turn graceful restart off for that BGP session.",
        NodeWarning.DuplicateAddress =>
            $"Find the host by the MAC address in the warning and remove the VIP there. If it is a real server for direct routing, "
            + $"set \"net.ipv4.conf.all.arp_ignore=1\" and \"net.ipv4.conf.all.arp_announce=2\" on it.",
        NodeWarning.ForeignAddress =>
            $"If the host needs the address, remove the VIP from the topology. Otherwise remove the address with \"ip address "
            + $"delete\", and from the host's network configuration.",
        NodeWarning.LoopLate => $"Reduce CPU load, swapping or VM pauses on the node, or raise keepalive and deadtime under Settings.",
        NodeWarning.Drill => $"Wait for it to end, cancel it on the Operations page, or run \"clusterportal-agent drill 0\" on the node.",
        NodeWarning.LeftOver => $"Stop the resource named in the warning by hand. The node then rejoins the cluster.",
        NodeWarning.UnorderedCopy =>
            $"Check which copy is in use, stop the other, and disable its unit. If nothing runs there, make the monitor test its own"
            + $" node and not the VIP.",
        NodeWarning.CopyAdopted => $"Clear the group's fail count to end the warning. To relocate a group, move it through the cluster.",
        NodeWarning.EditDeferred =>
            $"Make the group managed and end the node's maintenance, and the change is applied. A rollback leaves the group "
            + $"untouched.",
        NodeWarning.LongLease => $"Wait. The shorter deadtime applies once those leases have expired.",
        NodeWarning.FailoverDelayed => $"Bring that node back, or wait. A lease cannot be shortened safely.",
        NodeWarning.WatchdogRefused =>
            $"Check that the device exists (\"modprobe softdog\" provides one) and that no other program, such as systemd or sbd, "
            + $"has it open.",
        NodeWarning.BadSetting => $"Correct the line in \"agent.conf\", then run \"clusterportal-agent restart\".",
        NodeWarning.ReportTrimmed => $"Fix the warnings and drift entries that are shown. The others then appear.",
        _ => ForStorage(code),
    };

    /// <summary>With real names in its commands. A warning about a DRBD resource names that resource right after the code.</summary>
    public static Sentence? For(string code, string warning, ClusterTopology topology)
    {
        var disk = warning.Split(' ').ElementAtOrDefault(1) ?? "";
        var clone = topology.Groups.FirstOrDefault(group => group.Resources.OfType<OcfResource>()
            .Any(resource => resource.Promotable == true && resource.Parameters.GetValueOrDefault("drbd_resource") == disk))?.Name;
        return clone is null ? For(code) : code switch
        {
            NodeWarning.ReplicaSplit =>
                $"Run \"drbdadm connect {disk}\" on both nodes. If the kernel log reports a split-brain, run \"drbdadm connect "
                + $"--discard-my-data {disk}\" on the secondary instead; its own changes are lost.",
            NodeWarning.ReplicaDegraded =>
                $"Start the other copy or repair the replication link, and let DRBD resynchronise. If the only current copy is gone for "
                + $"good, run \"clusterportal-agent drbd-accept-copy {clone}\" on the other node; the writes that it lacks are lost.",
            NodeWarning.ReplicaLost =>
                $"If the original disk still exists, put it back. Otherwise run \"clusterportal-agent drbd-accept-copy {clone}\" on the "
                + $"node with the best copy; the writes that it lacks are lost.",
            _ => For(code),
        };
    }

    private static Sentence? ForStorage(string code) => code switch
    {
        NodeWarning.ReplicaFrozen =>
            $"DRBD has lost its peer, and waits until a majority has recorded that the peer is stale. The warning says what is "
            + $"missing. Repairing the replication link also ends the wait.",
        NodeWarning.ReplicaLost =>
            $"If the original disk still exists, put it back. Otherwise run \"clusterportal-agent drbd-accept-copy GROUP\" on the node "
            + $"with the best copy; the writes that it lacks are lost.",
        NodeWarning.ReplicaSplit =>
            $"Run \"drbdadm connect RESOURCE\" on both nodes. If the kernel log reports a split-brain, run \"drbdadm connect "
            + $"--discard-my-data RESOURCE\" on the secondary instead; its own changes are lost.",
        NodeWarning.ReplicaDegraded =>
            $"Start the other copy or repair the replication link, and let DRBD resynchronise. If the only current copy is gone for "
            + $"good, run \"clusterportal-agent drbd-accept-copy GROUP\" on the other node; the writes that it lacks are lost.",
        NodeWarning.DiskRefuses => $"Free some space in the agent's state directory, or remount its file system read-write.",
        NodeWarning.DiskLow => $"Free some space on the file system of the agent's state directory.",
        NodeWarning.StateUnwritable => $"Repair the disk of the state directory, remount it read-write, or free some space.",
        NodeWarning.StandbyNotStored =>
            $"Repair the disk of the state directory before the agent restarts. The agent keeps trying to store the change.",
        NodeWarning.StateDamaged => $"Check the node's disk. The portal sends the topology and the keys again.",
        _ => null,
    };
}
