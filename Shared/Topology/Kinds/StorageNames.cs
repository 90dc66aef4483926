namespace ClusterPortal.Shared.Topology.Kinds;

/// <summary>Recognises by name what a second copy would corrupt.</summary>
internal static class StorageNames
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

    public static bool NeedsBlockDevice(string fsType) => !WithoutBlockDevice.Contains(fsType);

    public static bool IsDataAgent(string name) => DataAgents.Contains(name);
}
