using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>An init script (LSB Core 5.0, 22.2), or one of heartbeat's resource scripts, which say in words what they do.</summary>
internal static class InitScript
{
    private const string HeartbeatFolder = "/etc/ha.d/resource.d/";

    /// <summary>haresources puts arguments before the verb.</summary>
    public static IResourceKind Of(LsbResource resource)
    {
        var script = PathOf(resource.Script);
        var words = resource.StatusWords ?? script.StartsWith(HeartbeatFolder, StringComparison.Ordinal);
        return new ProgramKind(
            task => new ProgramCall([script, .. resource.Arguments, task.Verb]),
            end => !words ? ReadCode(end)
                : HasNoStatus(resource, end) ? null : ReadWords(end, exactly: resource.StatusWords is true))
        {
            ProbeBeforeStart = TimeSpan.FromMilliseconds(resource.MonitorTimeoutMs),
            StartsOnlyIfStopped = words, // as under heartbeat: such a script may fail when it is started twice
            Review = word => SystemdUnit.ReviewScript(UnitOf(resource), word),
        };
    }

    /// <summary>Distributions pass the calls of an init script on to the unit of its name.</summary>
    public static string UnitOf(LsbResource resource) =>
        Path.GetFileName(resource.Script).Replace(".sh", "", StringComparison.Ordinal) + ".service";

    /// <summary>heartbeat looked in both folders, its own first.</summary>
    public static string PathOf(string script) =>
        script.StartsWith('/') ? script : File.Exists(HeartbeatFolder + script) ? HeartbeatFolder + script : "/etc/init.d/" + script;

    /// <summary>LSB 22.2: the exit codes of status. Above 4 they are the distribution's and the application's own.</summary>
    public static ResourceWord ReadCode(ProgramEnd end) => end.ExitCode switch
    {
        0 => ResourceWord.Running($"0 (running)"),
        3 when ShowsTransition(end.Output) =>
            ResourceWord.Unknown(Detail(end, $"neither running nor stopped")) with { InTransition = true },
        1 => ResourceWord.Stopped(Detail(end, $"dead, but its pid file exists")),
        2 => ResourceWord.Stopped(Detail(end, $"dead, but its lock file exists")),
        3 => ResourceWord.Stopped($"3 (not running)"),
        4 => ResourceWord.Unknown(Detail(end, $"status unknown")),
        5 => ResourceWord.NotInstalled(Detail(end, $"not installed")), // scripts check for their daemon before they look at the verb
        _ => ResourceWord.Unknown(Detail(end, $"no status")),
    };

    /// <summary>
    /// The rule of heartbeat's ResourceManager: it runs if standard output has "running" or "OK", and no "not" before a "running". Null
    /// for
    /// a script without a status action, which heartbeat simply started and stopped.
    /// </summary>
    /// <param name="exactly">
    /// False: the first release's rule, which stored clusters rely on. Standard error and capitals count too, and only "not running" or
    /// "stopped" proves a stop.
    /// </param>
    public static ResourceWord? ReadWords(ProgramEnd end, bool exactly)
    {
        var said = exactly ? end.Output : (end.Output + end.Errors).Replace("running", "running", StringComparison.OrdinalIgnoreCase);
        // The script passed the call on to systemctl, which appends log lines with any words.
        if (said.Split('\n').Any(line => line.TrimStart().StartsWith("Active: ", StringComparison.Ordinal)))
            return ReadCode(end);
        var running = Math.Max(said.LastIndexOf("running", StringComparison.Ordinal),
            said.LastIndexOf("Running", StringComparison.Ordinal));
        var denied = exactly
            ? running >= 0 && said.AsSpan(0, running).Contains("not ", StringComparison.OrdinalIgnoreCase)
            : said.Contains("not running", StringComparison.OrdinalIgnoreCase)
                || said.Contains("stopped", StringComparison.OrdinalIgnoreCase);
        if (!denied && (running >= 0 || said.Contains("OK", StringComparison.Ordinal)))
            return ResourceWord.Running(Detail(end, $"it is running"));
        return end.ExitCode switch
        {
            _ when denied => ResourceWord.Stopped(Detail(end, $"it is stopped")),
            // The shell's own codes: the script could not look.
            126 or 127 => ResourceWord.NotInstalled(Detail(end, $"not installed")),
            > 128 and < 150 => ResourceWord.Unknown(Detail(end, $"neither running nor stopped")),
            _ when (end.Output + end.Errors).TrimStart().StartsWith("usage:", StringComparison.OrdinalIgnoreCase) => null,
            _ when exactly => ResourceWord.Stopped(Detail(end, $"it is stopped")),
            _ => ResourceWord.Unknown(Detail(end, $"neither running nor stopped")),
        };
    }

    /// <summary>An unmonitored script of haresources may ignore the verb, so output that names no state proves nothing.</summary>
    private static bool HasNoStatus(LsbResource resource, ProgramEnd end) =>
        resource is { StatusWords: true, MonitorIntervalMs: 0 } && end.ExitCode is >= 0 and <= 2
        && ReadWords(end, exactly: false) is { Condition: ResourceCondition.Unknown };

    /// <summary>The script passed the call on to <c>systemctl status</c>, which exits with 3 also during a start or stop.</summary>
    private static bool ShowsTransition(string output) =>
        output.Split('\n', StringSplitOptions.TrimEntries).FirstOrDefault(line => line.StartsWith("Active: ", StringComparison.Ordinal))
            ?.Split(' ') is [_, "activating" or "deactivating", not "(auto-restart)", ..];

    private static Sentence Detail(ProgramEnd end, Sentence meaning) => end.Said.Length > 0 ? (Sentence)$"{end.ExitCode} ({meaning}): {end.Said}" : $"{end.ExitCode} ({meaning})";
}
