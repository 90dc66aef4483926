using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>A systemd unit, by systemctl(1). It is never enabled: the cluster starts it, not the boot.</summary>
internal static class SystemdUnit
{
    private const string Properties = "--property=ActiveState,SubState,Result,UnitFileState,Job,KillMode,ControlGroup,TasksCurrent";

    private static readonly string[] Types =
        [".service", ".socket", ".target", ".mount", ".automount", ".swap", ".timer", ".path", ".slice"];

    private static readonly TimeSpan LongestQuery = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestGreeting = TimeSpan.FromSeconds(2);

    private static ResourceWord Silence => ResourceWord.Unasked($"systemd does not answer");

    public static IResourceKind Of(SystemdResource resource) => new ProgramKind(
        task => task.Verb == "status"
            ? new ProgramCall("systemctl", "show", Properties, resource.Unit) { Environment = PlainWords.Environment }
            : new ProgramCall(["systemctl", task.Verb, .. JobMode(task), resource.Unit]) { Environment = PlainWords.Environment },
        end => end.Ok ? Read(end.Output) : ResourceWord.Unasked($"{end.ExitCode}: {end.Said}"))
    {
        StartsInBackground = false,
        Review = word => Review(resource.Unit, word),
    };

    /// <summary>systemd only knows whether the unit's processes exist. So its silence is no failure while they do.</summary>
    public static ResourceWord Review(string unit, ResourceWord word)
    {
        if (word is { IsUnasked: false, HasTimedOut: false })
        {
            UnitProcesses.Note(unit, isActive: word.Condition == ResourceCondition.Running);
            return word;
        }

        if (UnitProcesses.HaveEnded(unit))
            return ResourceWord.Unknown($"systemd cannot be asked, and the unit's processes have ended");
        return word.HasTimedOut ? Silence : word;
    }

    /// <summary>For an init script, whose status may only be waiting for systemd.</summary>
    public static ResourceWord ReviewScript(string unit, ResourceWord word) =>
        word.HasTimedOut && UnitProcesses.Exist(unit) && IsSilent() ? Silence : word;

    /// <summary>With the suffix that systemctl assumes.</summary>
    public static string FullName(string unit) =>
        Types.Contains(Path.GetExtension(unit), StringComparer.Ordinal) ? unit : unit + ".service";

    /// <param name="orUnknown">Also true if systemctl fails, as it does on a host that systemd has not booted.</param>
    public static bool IsMissing(string unit, bool orUnknown = false) =>
        ProgramRun.Run(new ProgramCall("systemctl", "show", "--property=LoadState", "--value", "--", unit), LongestQuery) is var end
        && (end.Missing || (orUnknown && end.ExitCode > 0) || end.Output.Trim() is "not-found" or "masked");

    public static bool IsEnabled(string unit) =>
        ProgramRun.Run(new ProgramCall("systemctl", "show", "--property=UnitFileState", "--value", "--", unit), LongestQuery)
            .Output.Trim() == "enabled";

    /// <summary>From the lines that <c>systemctl show</c> prints. A unit that systemd starts again by itself (auto-restart) does not run, nor is it stopped.</summary>
    public static ResourceWord Read(string output)
    {
        var properties = output.Split('\n').Select(l => l.Split('=', 2)).Where(p => p.Length == 2).ToDictionary(p => p[0], p => p[1].Trim(), StringComparer.Ordinal);
        var (active, sub) = (properties.GetValueOrDefault("ActiveState", ""), properties.GetValueOrDefault("SubState", ""));
        // The sub-state of a failed unit only repeats that. Its result says how: exit-code, signal, oom-kill.
        if (active == "failed")
            sub = properties.GetValueOrDefault("Result", sub);
        Sentence detail = properties.GetValueOrDefault("UnitFileState") == "enabled"
            ? (Sentence)$"{active} ({sub}); the unit is enabled, so each boot starts it outside the cluster's control: systemctl disable it"
            : $"{active} ({sub})";
        var word = active switch
        {
            "failed" when sub == "timeout" && HasSurvivors(properties) =>
                ResourceWord.Unknown($"{detail}; systemd has given up on processes that still run"),
            "active" or "reloading" or "refreshing" => ResourceWord.Running(detail),
            "inactive" or "failed" => ResourceWord.Stopped(detail),
            _ => ResourceWord.Unknown(detail),
        };
        // Without a job, "deactivating" follows a crash.
        return word with { InTransition = properties.GetValueOrDefault("Job") is not (null or "" or "0") };
    }

    private static bool IsSilent() =>
        ProgramRun.Run(new ProgramCall("systemctl", "is-system-running"), LongestGreeting) is { ExitCode: null, Missing: false };

    /// <summary>
    /// They hang in the kernel, or the unit has SendSIGKILL=no; the other kill modes leave processes on purpose. systemd keeps a control
    /// group that is not empty, but counts its tasks only with the pids controller.
    /// </summary>
    private static bool HasSurvivors(Dictionary<string, string> properties) =>
        properties.GetValueOrDefault("KillMode") is "control-group" or "mixed"
        && properties.GetValueOrDefault("ControlGroup") is { Length: > 0 } && properties.GetValueOrDefault("TasksCurrent") != "0";

    /// <summary>
    /// At a shutdown every unit has a stop job already. That of a unit which the agent's own comes after, such as a mount or an iSCSI
    /// login, would wait for the agent while the agent waits for it.
    /// </summary>
    private static string[] JobMode(ProgramTask task) =>
        task.Verb == "stop" && ProgramRun.Run(new ProgramCall("systemctl", "is-system-running"), LongestQuery).Output.Trim() == "stopping"
            ? ["--job-mode=ignore-dependencies"]
            : [];
}
