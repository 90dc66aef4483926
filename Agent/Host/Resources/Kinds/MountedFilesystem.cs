using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>A file system on its directory, by mount(8) and umount(8). What counts is what the kernel has mounted, not what the tools answer.</summary>
internal sealed class MountedFilesystem(FilesystemResource resource) : IResourceKind
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestBeforeDetach = TimeSpan.FromSeconds(10);

    private readonly string _source = MountSource.Argument(resource.Device);
    private readonly string[] _options = resource.Options?.Split(',') ?? [];
    private readonly MountRecord _record = new(resource);

    public ActionResult Start(TimeSpan longest)
    {
        var mounts = MountTable.Here();
        var directory = DirectoryIn(mounts);
        if (mounts.LastOrDefault(m => m.Directory == directory) is { } there)
        {
            if (there != _record.FindIn(mounts) && !IsOurs(there, Device(longest, default)))
                return ActionResult.Failed($"{there.Source} ({there.Type}) is mounted on {directory} already");
            _record.Keep(there);
            return ActionResult.Done;
        }

        string[] options = resource.Options is { Length: > 0 } given ? ["-o", given] : [];
        _record.Expect(directory);
        var end = Run(["mkdir", "-p", directory], longest, default);
        if (end.Ok)
            end = Run(["mount", "-t", resource.FsType, .. options, _source, directory], longest, default);
        // A mount that was ended may still complete in the kernel, so then the directory stays expected.
        if (_record.FindIn(MountTable.Here()) is { } made)
            _record.Keep(made);
        else if (end.ExitCode is not null)
            _record.Forget();
        var why = end.Trouble is { } trouble ? (Sentence)$"{"mount " + directory}: {trouble}" : end.Reason;
        return end.Ok ? ActionResult.Done : ActionResult.Failed(why) with { Survivors = end.Survivors };
    }

    /// <summary>From the innermost mount outwards. Who keeps it busy is ended first, as the OCF agent Filesystem does, unless the resource forbids it.</summary>
    public ActionResult Stop(TimeSpan longest, CancellationToken cancellation)
    {
        var until = LeaseClock.Now + longest;
        var detachAt = LeaseClock.Now + (longest / 3 < LongestBeforeDetach ? longest / 3 : LongestBeforeDetach);
        var signal = Signal.Terminate;
        var device = new Lazy<MountDevice>(() => Device(longest, cancellation));
        while (Innermost(device) is { } mount)
        {
            var mayDetach = IsShare && NetworkMount.Is(mount.Type);
            var left = until - LeaseClock.Now;
            var end = Unmount(mount, Force, mayDetach ? detachAt - LeaseClock.Now : left, cancellation);
            if (end.Ok && Innermost(device) != mount)
                continue;
            var users = DirectoryUsers.Of(mount.Directory);
            var givesUp = !resource.ForceUnmount || left <= TimeSpan.Zero || cancellation.IsCancellationRequested;
            var detaches = mayDetach && LeaseClock.Now >= detachAt && !cancellation.IsCancellationRequested;
            foreach (var user in givesUp ? [] : users)
                ProcessSignal.Send(user.Process, detaches ? Signal.Kill : signal);
            if (detaches && Detach(mount, until - LeaseClock.Now, cancellation))
                continue;
            if (givesUp)
                return ActionResult.Failed(
                    users.Count == 0 ? end.Reason : $"{end.Reason}; in use by {string.Join(", ", users.Take(10))}");
            signal = Signal.Kill;
            cancellation.WaitHandle.WaitOne(Pause);
        }

        _record.Forget();
        return ActionResult.Done;
    }

    /// <summary>Mounted anywhere, by anybody, in any mount namespace: another node must not mount it.</summary>
    public ResourceWord? Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        var mounts = MountTable.Here();
        var (directory, made) = (DirectoryIn(mounts), _record.FindIn(mounts));
        var top = mounts.LastOrDefault(m => m.Directory == directory);
        if (made is not null && made == top)
            return Mounted(made, longest, interval, cancellation);
        var device = Device(longest, cancellation);
        if (top is not null && IsOurs(top, device))
            return Mounted(top, longest, interval, cancellation);
        var other = made ?? mounts.Concat(IsShare || IsInMemory ? [] : MountTable.Elsewhere())
            .FirstOrDefault(m => m.Directory == directory ? IsOurs(m, device) : !IsBind && device.IsDiskOf(m));
        if (other is not null)
        {
            var word = ResourceWord.Unknown(other.Holder is { } holder ? (Sentence)$"still mounted on {other.Directory} for {holder}"
                : other.Directory == directory
                    ? (Sentence)$"something else is mounted over it on {directory}" : $"mounted on {other.Directory}");
            return word with { InUse = true };
        }

        if (device.Trouble is { } trouble)
            return device.IsUnasked ? ResourceWord.Unasked(trouble) : ResourceWord.Unknown(trouble);
        if (device.IsMissing && top is not null && MountDevice.NumberOf(top) is not null)
            return ResourceWord.Unknown(
                $"{_source} cannot be found, and {top.Source} on {directory} may be the same disk: unmount it or correct the device");
        if (IsBind || device.InUse is not { } name)
            return ResourceWord.Stopped($"not mounted");
        var busy = ResourceWord.Unknown($"the file system on {name} is still in use after a lazy unmount: end the processes that use it");
        return busy with { InUse = true };
    }

    /// <summary>Only the monitor touches it: to everybody else a hung mount is still a mount.</summary>
    private ResourceWord Mounted(Mount mount, TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        var trouble = interval > TimeSpan.Zero && NetworkMount.Is(mount.Type) ? NetworkMount.Trouble(mount, longest, cancellation) : null;
        if (trouble is null)
            return ResourceWord.Running($"mounted on {mount.Directory}");
        // A restart kills the users of a mount whose server may only be rebooting, so it has to be asked for.
        return resource.MustAnswer is true || trouble.IsUnasked ? trouble : ResourceWord.Impaired(trouble.Detail);
    }

    /// <summary>Resolving the path would touch the file system.</summary>
    private static ProgramEnd Unmount(Mount mount, string[] options, TimeSpan left, CancellationToken cancellation) =>
        Run(["umount", "--no-canonicalize", .. options, mount.Directory], left > Pause ? left : Pause, cancellation);

    /// <summary>
    /// Without the type's helper, which would call the server. The table decides: umount may hang after it has detached.
    /// </summary>
    private static bool Detach(Mount mount, TimeSpan left, CancellationToken cancellation)
    {
        var before = MountTable.Here().Count(m => m == mount);
        Unmount(mount, ["--lazy", "--internal-only"], left / 2 < LongestBeforeDetach ? left / 2 : LongestBeforeDetach, cancellation);
        return before == 0 || MountTable.Here().Count(m => m == mount) < before;
    }

    /// <summary>A network file system that several nodes may use at once, so that what lingers of it here does no harm.</summary>
    private bool IsShare => NetworkMount.Is(resource.FsType) && (!resource.Exclusive || resource.OnEveryMember);

    /// <summary>The last mount on the directory or below it; null once the resource's own is gone.</summary>
    private Mount? Innermost(Lazy<MountDevice> device)
    {
        var mounts = MountTable.Here();
        var directory = DirectoryIn(mounts);
        return _record.FindIn(mounts) is not null || mounts.Any(m => m.Directory == directory && IsOurs(m, device.Value))
            ? mounts.Last(m => m.Directory == directory || m.Directory.StartsWith(directory + "/", StringComparison.Ordinal))
            : null;
    }

    /// <summary>umount(8), -f: for an unreachable NFS server.</summary>
    private string[] Force => resource.FsType is "nfs" or "nfs4" or "cifs" ? ["-f"] : [];

    /// <summary>No other node can reach it, so the copy that a container's namespace keeps does no harm.</summary>
    private bool IsInMemory => resource.FsType is "tmpfs" or "ramfs";

    private bool IsBind => _options.Any(o => o is "bind" or "rbind");

    /// <summary>Of a mount on the directory. A bind mount is told by that alone: its source is that of the file system below.</summary>
    private bool IsOurs(Mount mount, MountDevice device) => IsBind || device.IsDiskOf(mount) || device.IsNamedBy(mount);

    private string DirectoryIn(IReadOnlyList<Mount> mounts) =>
        _record.FindIn(mounts)?.Directory ?? MountPoint.Resolve(resource.Directory, mounts);

    private MountDevice Device(TimeSpan longest, CancellationToken cancellation) =>
        new(_source, _options.LastOrDefault(o => o.StartsWith("offset=", StringComparison.Ordinal))?["offset=".Length..], longest,
            cancellation);

    private static ProgramEnd Run(string[] call, TimeSpan longest, CancellationToken cancellation) =>
        ProgramRun.Run(new ProgramCall(call) { Environment = PlainWords.Environment }, longest, cancellation);
}
