using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>
/// Raises the agent's limit of open files and protects it from the OOM killer, and keeps both from the programs that it starts: a service
/// must remain the killer's victim, and select(2) fails with high descriptors.
/// </summary>
internal static class AgentLimits
{
    /// <summary>Not -1000: an agent that itself has taken nearly all memory should be killed.</summary>
    private const int OomScore = -900;

    private const int OpenFiles = 65_536;

    /// <summary>Process.Start runs nothing between fork and exec, and a change from outside may miss the program's children.</summary>
    private const string Reset = """{ echo "$1" >/proc/self/oom_score_adj; ulimit -Sn "$2"; } 2>/dev/null; shift 2; exec "$@" """;

    private static volatile ProcessLimits? _forPrograms;

    /// <summary>False if the agent is not protected from the OOM killer.</summary>
    public static bool Raise()
    {
        var before = ProcessLimits.Current();
        _forPrograms = before with { OomScore = Math.Max(0, before.OomScore) }; // a lower one is the unit's, and meant for the agent
        ProcessLimits.SetOpenFiles(Math.Max(before.OpenFiles, OpenFiles));
        return before.OomScore <= OomScore || ProcessLimits.TrySetOomScore(OomScore);
    }

    /// <summary>Before this process executes the agent again, which takes the limit that it finds for that of its programs.</summary>
    public static void RestoreOpenFiles()
    {
        if (_forPrograms is { } limits)
            ProcessLimits.SetOpenFiles(limits.OpenFiles);
    }

    /// <summary>Starts a program with the limits that the agent was started with.</summary>
    /// <param name="ownVariables">Those that the program must get.</param>
    public static Process Start(ProcessStartInfo start, IEnumerable<string>? ownVariables = null)
    {
        if (_forPrograms is not { } limits)
            return Process.Start(start)!;
        if (ownVariables?.All(SurvivesShell) == false)
        {
            var process = Process.Start(start)!;
            ProcessLimits.TrySetOomScore(limits.OomScore, process.Id);
            return process;
        }

        string[] wrapper = ["-c", Reset, "sh", Text(limits.OomScore), Text(limits.OpenFiles), start.FileName];
        foreach (var (index, word) in wrapper.Index())
            start.ArgumentList.Insert(index, word);
        start.FileName = "/bin/sh";
        return Process.Start(start)!;
    }

    // dash drops variables with any other name.
    private static bool SurvivesShell(string name) => name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
