using System.Text.RegularExpressions;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Host.Resources.Replication;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Checks that DRBD's configuration lets the cluster protect acknowledged writes.</summary>
internal static partial class DrbdSetup
{
    /// <summary>Null when the node may run no DRBD clone.</summary>
    public static PreflightFinding? Of(ClusterTopology topology, string node) => ReplicatedDisk.In(EnabledResources.Of(topology))
        .Where(disk => disk.Nodes.Contains(node, StringComparer.Ordinal)).Select(Of)
        .OrderBy(finding => finding.Grade switch { "bad" => 0, "warn" => 1, _ => 2 }).FirstOrDefault();

    /// <param name="dump">What "drbdadm dump" prints: the common section, then the resource, whose settings count.</param>
    internal static PreflightFinding Judge(string resource, string group, string dump, string? version, bool selinuxEnforces = false)
    {
        var settings = Setting().Matches(dump).ToLookup(m => m.Groups["name"].Value, m => m.Groups["value"].Value, StringComparer.Ordinal);
        var handler = settings["fence-peer"].LastOrDefault("").Split([' ', '"'], StringSplitOptions.RemoveEmptyEntries);
        if (settings["fencing"].LastOrDefault() != "resource-and-stonith")
            return Finding("bad", $"DRBD can lose acknowledged writes. Set fencing resource-and-stonith for {resource}.");
        if (!handler.SkipWhile(word => word != "drbd-fence-peer").Contains(group, StringComparer.Ordinal))
            return Finding("bad",
                $"Set the fence-peer handler of {resource} to \"/usr/sbin/clusterportal-agent drbd-fence-peer {group}\".");
        if (settings["protocol"].LastOrDefault("C") != "C")
            return Finding("warn", $"{resource} does not use protocol C, so a failover can lose the last acknowledged writes.");
        if (selinuxEnforces)
            return Finding("warn",
                $"SELinux may block the fence-peer handler, which would freeze the primary. Test it as docs/guides/drbd.md says.");
        return version is null || DrbdReader.IsVersion8(version)
            ? Finding("good", $"fencing and the fence-peer handler are set")
            : Finding("warn",
                $"ClusterPortal has not been tested with a kernel that runs DRBD {version}. Test a failover before you rely on it.");
    }

    private static PreflightFinding Of(ReplicatedDisk disk) => WatchedDisk.ReaderOf(disk).Admin("dump") switch
    {
        { Ok: true } end => Judge(disk.Name, disk.Group, end.Output, DrbdReader.Version, SelinuxEnforces()),
        var end => Finding("bad", $"drbdadm cannot read the resource {disk.Name}: {end.Reason}"),
    };

    private static bool SelinuxEnforces()
    {
        try
        {
            return File.ReadAllText("/sys/fs/selinux/enforce").StartsWith('1');
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static PreflightFinding Finding(string grade, Sentence detail) => new(PreflightCheck.Drbd, grade, Sentence.Text(detail));

    [GeneratedRegex(@"^[ \t]*(?<name>fencing|fence-peer|protocol)[ \t]+(?<value>.*);", RegexOptions.Multiline, 1_000)]
    private static partial Regex Setting();
}
