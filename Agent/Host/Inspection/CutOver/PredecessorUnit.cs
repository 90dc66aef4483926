using System.Globalization;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>A predecessor's systemd unit.</summary>
internal static class PredecessorUnit
{
    private const string Units = "/etc/systemd/system";

    /// <summary>An agent in another network namespace than systemd has nothing to do with the host's units.</summary>
    private static bool HasSystemd => Directory.Exists("/run/systemd/system") && PredecessorProcess.SharesNetwork(1);

    public static bool IsEnabled(string unit) =>
        HasSystemd && Directory.EnumerateDirectories(Units, "*.wants").Any(folder => File.Exists(Path.Combine(folder, unit)));

    /// <summary>The unit is there for this process, and did not just happen to start it.</summary>
    public static bool Runs(string unit, PredecessorProcess process) => HasSystemd
        && (unit.Contains(process.Program, StringComparison.Ordinal)
            || Tool.Ask("systemctl", "show", "--property=MainPID", "--value", "--", unit).Output.Trim()
                == process.Id.ToString(CultureInfo.InvariantCulture));

    /// <summary>From now on the units cannot start, and systemd neither restarts nor cleans up after their processes.</summary>
    public static void Block(IReadOnlyList<Predecessor> predecessors)
    {
        foreach (var predecessor in predecessors.Where(p => p.Unit is not null))
        {
            var file = DropIn(predecessor.Unit!);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, $"""
                # ClusterPortal has taken over from {predecessor.Program}. "clusterportal hand-back" removes this file.
                [Unit]
                AssertPathExists=!{file}
                [Service]
                Restart=no
                {(predecessor.Program == PredecessorProcess.Corosync ? "" : "KillMode=process\nExecStop=\nExecStopPost=")}

                """);
        }

        Apply("disable", predecessors);
    }

    public static void Unblock(IReadOnlyList<Predecessor> predecessors)
    {
        foreach (var file in predecessors.Select(p => p.Unit).OfType<string>().Select(DropIn).Where(File.Exists))
        {
            File.Delete(file);
            if (Path.GetDirectoryName(file) is { } folder && !Directory.EnumerateFileSystemEntries(folder).Any())
                Directory.Delete(folder);
        }

        Apply("enable", predecessors);
    }

    // The name sorts last, so it overrides the administrator's own drop-ins.
    private static string DropIn(string unit) => $"{Units}/{unit}.d/zz-clusterportal-retired.conf";

    private static void Apply(string verb, IReadOnlyList<Predecessor> predecessors)
    {
        if (predecessors.Where(p => p.Enabled).Select(p => p.Unit!).ToList() is [_, ..] enabled)
            Tool.Must(["systemctl", verb, "--no-reload", "--", .. enabled]);
        if (predecessors.Any(p => p.Unit is not null))
            Tool.Must("systemctl", "daemon-reload");
    }
}
