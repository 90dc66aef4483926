using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class FilesystemDescriptor : ResourceDescriptor<FilesystemResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["FilesystemResource.device"] = "A block device, image file, network share, LABEL= or UUID=.",
        ["FilesystemResource.directory"] = "The mount point.",
        ["FilesystemResource.fsType"] = "The file system type, such as ext4 or nfs.",
        ["FilesystemResource.options"] = "Mount options, separated by commas.",
        ["FilesystemResource.forceUnmount"] =
            "A stop kills processes that keep the file system busy. If false, the stop fails and lists them.",
        ["FilesystemResource.mustAnswer"] =
            "The monitor fails if a network file system does not answer. Otherwise only the status shows it.",
    };

    protected override ResourceTraits Traits(FilesystemResource disk) =>
        ResourceTraits.Mounts | When(StorageNames.NeedsBlockDevice(disk.FsType), ResourceTraits.HoldsData)
        | When(!IsLocal(disk), ResourceTraits.Probed);

    protected override void Check(FilesystemResource disk, ClusterTopology topology, string at, Findings findings)
    {
        if (disk.Device.Length == 0)
            findings.Error(at + "/device", "required", $"A file system needs its device, e.g. /dev/drbd0 or server:/export.");
        if (!disk.Directory.StartsWith('/') || disk.Directory == "/")
            findings.Error(at + "/directory", "not-absolute", $"The directory to mount on must be an absolute path, and not / itself.");
        if (disk.FsType.Length == 0)
            findings.Error(at + "/fsType", "required", $"A file system needs its type, e.g. ext4 or nfs.");
        if (disk.OnEveryMember && disk.FsType is "ext2" or "ext3" or "ext4" or "xfs" or "btrfs")
            findings.Error(at + "/clone", "clone-local-filesystem",
                $"Mounting {disk.FsType} on two nodes at once corrupts it; "
                + $"a clone requires a cluster file system such as ocfs2 or gfs2.");
    }

    protected override FilesystemResource WithSecrets(FilesystemResource disk, SecretPlaces.Fields secrets) =>
        disk with { Device = secrets.Text(disk.Device, "device"), Options = secrets.MountOptions(disk.Options) };

    protected override FilesystemResource WithInterfaces(FilesystemResource disk, InterfaceNames names) => disk;

    protected override ManualStep? Start(FilesystemResource disk) =>
        new($"mount {disk.Directory}",
            ["mount", "-t", disk.FsType, .. Option("-o", disk.Options), MountSource.Argument(disk.Device), disk.Directory]);

    protected override ManualStep? Stop(FilesystemResource disk) => new($"unmount {disk.Directory}", ["umount", disk.Directory]);

    /// <summary>No other node can reach these, and any mount on the same directory would pass for them.</summary>
    private static bool IsLocal(FilesystemResource disk) =>
        disk.FsType is "tmpfs" or "ramfs" || (disk.Options ?? "").Split(',').Any(option => option is "bind" or "rbind");
}
