using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>Takes its data from one DRBD copy, and brings the node back as docs/guides/drbd.md says.</summary>
internal sealed class DiskFault(GuideDatabase database, DiskFault.Kinds kind, string node)
{
    public enum Kinds
    {
        ReplacedDisk,
        Invalidate,
        ReenrolledMachine,
        SnapshotWhileAllAreOff,
    }

    public Kinds Kind => kind;

    private GuideCluster Cluster => database.Cluster;

    /// <param name="isConnectedSecondary">DRBD lets such a copy be invalidated while it runs.</param>
    public void Cause(bool isConnectedSecondary)
    {
        switch (kind)
        {
            case Kinds.ReplacedDisk: InStandby("dd if=/dev/zero of=/dev/sdb bs=1M count=512 conv=fsync && drbdadm create-md data"); break;
            case Kinds.Invalidate when isConnectedSecondary: Cluster.Run(node, "drbdadm invalidate data"); break;
            case Kinds.Invalidate: InStandby("drbdadm invalidate data"); break;
            case Kinds.ReenrolledMachine: Reenrol(); break;
            case Kinds.SnapshotWhileAllAreOff: Cluster.CutAllPower(() => database.RestoreFirstSnapshot(node)); break;
        }
    }

    /// <summary>DRBD does not connect to a snapshot that is older than the generations which its peer remembers.</summary>
    public void Reconnect()
    {
        if (kind != Kinds.SnapshotWhileAllAreOff)
            return;
        InStandby("drbdadm create-md --force data");
        Cluster.Insist(DatabaseCluster.PeerOf(node),
            "state=$(drbdadm cstate data) && { test $state != StandAlone || drbdadm connect data; }");
    }

    public override string ToString() => $"{kind} of {node}";

    private void InStandby(string line)
    {
        Cluster.Insist(node, $"{Unit} standby --no-wait");
        Cluster.Until(() => Cluster.Report(node)?.Groups.All(group => group.State == Shared.Contracts.GroupState.Stopped) == true,
            $"{node} does not stop its groups");
        Cluster.Run(node, line);
        Cluster.Insist(node, $"{Unit} online");
    }

    /// <summary>The new machine has a blank disk, and of the agent's state only what join gives it.</summary>
    private void Reenrol()
    {
        Cluster.Run(node, $"touch /root/old; systemctl disable {Unit}; sync");
        Cluster.PowerOff(node);
        using (var disk = File.Open(Cluster.DiskOf(node), FileMode.Open))
        {
            var length = disk.Length;
            disk.SetLength(0);
            disk.SetLength(length);
        }

        Cluster.PowerOn(node);
        // The fence device may cut the power again at any point.
        Cluster.Insist(node, $"test ! -e /root/old || {{ drbdadm create-md --force data && rm -rf /var/lib/{Unit} /root/old && sync; }}");
        Cluster.Insist(node, $"{{ systemctl is-active {Unit} || ssh witness cat /var/lib/{Unit}/standalone/join-secret "
            + $"| {Unit} join --replace; }} && sync");
    }
}
