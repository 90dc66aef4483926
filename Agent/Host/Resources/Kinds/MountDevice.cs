using System.Globalization;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Linux.Files;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>What the source of a file system leads to right now, resolved as mount(8) does it.</summary>
internal sealed class MountDevice
{
    /// <summary>These list each device in sysfs for as long as it is in use, also after a lazy unmount.</summary>
    private static readonly string[] Listing = ["ext4", "xfs", "f2fs"];

    private readonly string _source;
    private readonly HashSet<string> _numbers = new(StringComparer.Ordinal);

    /// <param name="offset">The mount option that says where in an image the file system begins.</param>
    public MountDevice(string source, string? offset, TimeSpan longest, CancellationToken cancellation)
    {
        _source = source;
        var path = source.StartsWith('/') && !source.StartsWith("//", StringComparison.Ordinal) ? source : null;
        if (source.Split('=', 2) is ["LABEL" or "UUID" or "PARTLABEL" or "PARTUUID" or "ID", _])
        {
            var end = ProgramRun.Run(new ProgramCall("findfs", source) { Environment = PlainWords.Environment }, longest, cancellation);
            path = end.Ok ? end.Output.TrimEnd('\n') : "";
            Trouble = end.Trouble is { } trouble ? (Sentence)$"{"findfs"}: {trouble}" : null;
            IsUnasked = end.WasPrevented;
        }

        if (path is null)
            return; // a network share, or the name of a file system in memory
        var file = FileIdentity.Of(path);
        IsMissing = file is null;
        if (file is { Kind: FileKind.BlockDevice })
            _numbers.Add(file.Device);
        if (file is { Kind: not FileKind.Other })
            _numbers.UnionWith(LoopsOf(file, offset));
    }

    /// <value>Why the source could not be looked up.</value>
    public Sentence? Trouble { get; }

    /// <value>The trouble is this machine's, and says nothing about the device.</value>
    public bool IsUnasked { get; }

    /// <value>The source names a device or an image that this node does not have now.</value>
    public bool IsMissing { get; }

    /// <value>The kernel's name of a device of ours whose file system is in use, whether or not a mount shows it.</value>
    public string? InUse => _numbers.Select(n => Path.GetFileName(new FileInfo("/sys/dev/block/" + n).LinkTarget))
        .FirstOrDefault(name => name is not null && Listing.Any(type => Directory.Exists($"/sys/fs/{type}/{name}")));

    /// <summary>The number of the block device under a mount; null if there is none. btrfs shows an anonymous number of its own.</summary>
    public static string? NumberOf(Mount mount) =>
        !mount.Number.StartsWith("0:", StringComparison.Ordinal) ? mount.Number
        : mount.Source.StartsWith("/dev/", StringComparison.Ordinal)
        && FileIdentity.Of(mount.Source) is { Kind: FileKind.BlockDevice } file
            ? file.Device : null;

    /// <summary>Whether the mount is of this disk, wherever it is mounted.</summary>
    public bool IsDiskOf(Mount mount) =>
        (_numbers.Count > 0 && NumberOf(mount) is { } number && _numbers.Contains(number))
        || (IsMissing && mount.Source == _source && _source.StartsWith("/dev/", StringComparison.Ordinal));

    public bool IsNamedBy(Mount mount) => mount.Source.TrimEnd('/') == _source.TrimEnd('/');

    private static IEnumerable<string> LoopsOf(FileIdentity image, string? offset)
    {
        // An offset with a unit is not compared: too many loop devices are safer than too few.
        var plain = ulong.TryParse(offset ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out var bytes)
            && offset is not ['0', _, ..] ? bytes.ToString(CultureInfo.InvariantCulture) : null;
        foreach (var loop in Directory.Exists("/sys/block") ? Directory.GetDirectories("/sys/block", "loop*") : [])
        {
            if (Line(loop + "/loop/backing_file") is { } backing && FileIdentity.Of(backing) == image
                && (plain is null || plain == Line(loop + "/loop/offset")) && Line(loop + "/dev") is { } number)
                yield return number;
        }
    }

    private static string? Line(string path) => MountTable.Text(path)?.TrimEnd('\n');
}
