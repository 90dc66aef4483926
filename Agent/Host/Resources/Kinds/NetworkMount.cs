using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>A file system that depends on a server, and hangs its users when that is gone.</summary>
internal static class NetworkMount
{
    /// <summary>Probes that SIGKILL did not end, by mount. While one lives no other is started, so they do not pile up.</summary>
    private static readonly ConcurrentDictionary<Mount, int> Stuck = new();

    /// <summary>Not OCFS2 or GFS2: they stall for as long as the recovery of a lost node takes, and that is no failure.</summary>
    public static bool Is(string type) =>
        type is "nfs" or "nfs4" or "cifs" or "smb3" or "ceph" or "glusterfs" or "lustre" or "9p" or "fuse"
        || type.StartsWith("fuse.", StringComparison.Ordinal);

    /// <summary>Null if it answers. statfs(2) is not served from a cache; another process calls it, because it may never return.</summary>
    public static ResourceWord? Trouble(Mount mount, TimeSpan longest, CancellationToken cancellation)
    {
        foreach (var ended in Stuck.Where(probe => MountTable.Text($"/proc/{probe.Value}/comm") != "stat\n"))
            Stuck.TryRemove(ended);
        if (Stuck.ContainsKey(mount))
            return Silent(mount, longest);
        var call = new ProgramCall("stat", "--file-system", "--format=%T", mount.Directory) { Environment = PlainWords.Environment };
        var end = ProgramRun.Run(call, longest, cancellation);
        if (end.Survivor is { } process)
            Stuck[mount] = process;
        return end.Ok || end.Missing ? null
            : end.WasPrevented ? ResourceWord.Unasked(end.Reason)
            : end.ExitCode is null ? Silent(mount, longest)
            : ResourceWord.Unknown($"mounted on {mount.Directory}, but unusable: {end.Said}");
    }

    private static ResourceWord Silent(Mount mount, TimeSpan longest)
    {
        var word = ResourceWord.Unknown(
            $"mounted on {mount.Directory}, but {mount.Source} does not answer within {longest.TotalMilliseconds:0} ms: check the server");
        return word with { Unreachable = true };
    }
}
