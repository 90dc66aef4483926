using static ClusterPortal.Agent.Host.Inspection.CutOver.PredecessorProcess;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>One instance of the software that the agent replaces, with all that is needed to start it again.</summary>
/// <param name="Unit">Null: systemd does not run it.</param>
/// <param name="Enabled">The unit starts at boot.</param>
/// <param name="Command">How it was started; null: it does not run.</param>
/// <param name="Directory">Its working directory.</param>
internal sealed record Predecessor(string Program, string? Unit, bool Enabled, IReadOnlyList<string>? Command, string? Directory)
{
    /// <summary>Debian enables a unit when its package is installed, so one that does not run counts only with a configuration.</summary>
    private static readonly (string Program, string[] Files)[] Configured =
    [
        (Keepalived, ["/etc/keepalived/keepalived.conf"]),
        (LinuxHa, ["/etc/ha.d/ha.cf"]),
        (Ldirectord, ["/etc/ha.d/ldirectord.cf", "/etc/ldirectord.cf"]),
        (Pacemaker, [PredecessorFiles.Cib]),
        (Corosync, [PredecessorFiles.Cib]),
    ];

    /// <summary>What runs here or starts at boot. corosync counts only together with Pacemaker.</summary>
    public static List<Predecessor> Find()
    {
        var processes = All().FindAll(p => p.Program is not (Sbd or Dlm));
        var found = processes.Where(p => !processes.Exists(other => other.Id == p.Parent && other.Program == p.Program))
            .Select(Of).ToList();
        found.AddRange(Configured
            .Where(known => !found.Exists(p => p.Unit == known.Program + ".service") && known.Files.Any(File.Exists))
            .Select(known => new Predecessor(known.Program, known.Program + ".service", Enabled: true, null, null))
            .Where(idle => PredecessorUnit.IsEnabled(idle.Unit!)).ToList());
        return found.Exists(p => p.Program == Pacemaker) ? found : found.FindAll(p => p.Program != Corosync);
    }

    public static List<string> Names(IEnumerable<Predecessor> predecessors) =>
        [.. predecessors.Select(p => p.Program).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>Without a unit, the command line tells instances apart.</summary>
    public bool IsSame(Predecessor other) =>
        Program == other.Program && Unit == other.Unit
        && (Unit is not null || (Command ?? []).SequenceEqual(other.Command ?? [], StringComparer.Ordinal));

    private static Predecessor Of(PredecessorProcess process)
    {
        var unit = process.Unit is { } around && PredecessorUnit.Runs(around, process) ? around : null;
        // heartbeat overwrites its arguments with its state.
        string[] command = [process.Executable, .. process.Program == LinuxHa ? [] : process.Arguments.Skip(1)];
        return new Predecessor(process.Program, unit, unit is not null && PredecessorUnit.IsEnabled(unit), command, process.Directory);
    }
}
