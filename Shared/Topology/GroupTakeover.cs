namespace ClusterPortal.Shared.Topology;

/// <summary>Which <see cref="TakeoverPolicy"/> suits a group.</summary>
public static class GroupTakeover
{
    /// <summary>File systems whose server arbitrates between clients, or that have no shared storage below them.</summary>
    private static readonly HashSet<string> WithoutBlockDevice = new(StringComparer.OrdinalIgnoreCase)
    {
        "nfs", "nfs4", "cifs", "smb3", "smbfs", "glusterfs", "ceph", "lustre", "tmpfs", "none",
    };

    /// <summary>OCF agents, scripts and units that activate a block device or run a virtual machine.</summary>
    private static readonly HashSet<string> DataAgents = new(StringComparer.OrdinalIgnoreCase)
    {
        "drbd", "drbddisk", "drbdupper", "Filesystem", "LVM", "LVM-activate", "Raid1", "mdraid", "ManageRAID", "ServeRAID", "ICP",
        "ZFS", "crypt", "sfex", "iscsi", "iSCSILogicalUnit", "nvmet-namespace", "AoEtarget", "sg_persist", "mpathpersist",
        "VirtualDomain", "Xen", "xendomains", "vmware", "lxc", "ManageVE", "gcp-pd-move", "vdo-vol", "scsi2reservation", "EvmsSCC",
        "LinuxSCSI", "oraasm", "openstack-cinder-volume", "libvirt-guests", "drbd-promote", "drbd-services", "open-iscsi",
        "systemd-cryptsetup", "cryptdisks", "zfs-import", "zfs-import-cache", "zfs-import-scan",
    };

    /// <summary>
    /// The policy of an imported group: the timeout if its cluster has no fencing, the split-brain risk is accepted and a second copy
    /// would corrupt nothing. Else null, which is the default.
    /// </summary>
    public static TakeoverPolicy? ForImport(ClusterTopology topology, Group group) =>
        IsOpen(topology, group) && topology.Quorum.AcceptSplitRisk && DataOf(group) is null ? TakeoverPolicy.Timeout : null;

    /// <summary>The resource because of which the user must choose the policy of an imported group; null: there is none.</summary>
    public static Resource? MustChoose(ClusterTopology topology, Group group) => IsOpen(topology, group) ? DataOf(group) : null;

    /// <summary>The first exclusive block device, virtual machine or primary role: a second copy of it corrupts data.</summary>
    public static Resource? DataOf(Group group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return group.Resources.FirstOrDefault(resource => OutlivesAgent(resource) && HoldsData(resource));
    }

    /// <summary>It is exclusive, and keeps running on a node whose agent has died.</summary>
    public static bool OutlivesAgent(Resource resource) => resource is { Exclusive: true, OnEveryMember: false, EndsWithLease: false };

    private static bool IsOpen(ClusterTopology topology, Group group)
    {
        ArgumentNullException.ThrowIfNull(topology);
        ArgumentNullException.ThrowIfNull(group);
        return topology is { FenceDevices.Count: 0, Nodes.Count: > 1, Quorum.NoQuorum: NoQuorumPolicy.Stop }
            && group.Resources.Any(OutlivesAgent);
    }

    private static bool HoldsData(Resource resource) => resource switch
    {
        VmResource or PrimaryResource => true,
        FilesystemResource mount => !WithoutBlockDevice.Contains(mount.FsType),
        OcfResource { Type: "Filesystem" } ocf => !WithoutBlockDevice.Contains(ocf.Parameters.GetValueOrDefault("fstype", "")),
        OcfResource ocf => DataAgents.Contains(ocf.Type),
        LsbResource lsb => DataAgents.Contains(lsb.Script[(lsb.Script.LastIndexOf('/') + 1)..]),
        // What a mount unit mounts is written only on the nodes.
        SystemdResource { Unit: var unit } => unit.EndsWith(".mount", StringComparison.Ordinal)
            || unit.EndsWith(".automount", StringComparison.Ordinal) || DataAgents.Contains(unit.Split('@', '.')[0]),
        _ => false,
    };
}
