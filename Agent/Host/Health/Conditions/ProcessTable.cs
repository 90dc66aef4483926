using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>Finds processes in /proc (proc_pid_stat(5), proc_pid_cmdline(5)).</summary>
internal static class ProcessTable
{
    /// <summary>TASK_COMM_LEN of linux/sched.h, without its NUL.</summary>
    private const int LongestName = 15;

    /// <summary>Zombies do not count.</summary>
    public static int Count(ProcessCondition wanted)
    {
        var byCommandLine = wanted.FullCommand || wanted.Arguments.Count > 0 || wanted.Match is not null
            || wanted.Process.Length > LongestName;
        return Directory.EnumerateDirectories("/proc").Where(folder => char.IsAsciiDigit(folder[^1])).Count(folder =>
        {
            try
            {
                return byCommandLine ? HasCommandLine(File.ReadAllText(folder + "/cmdline"), wanted)
                    : HasName(File.ReadAllText(folder + "/stat"), wanted.Process);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return false; // it has ended meanwhile
            }
        });
    }

    /// <summary><c>pid (name) state …</c>, where the name may hold parentheses itself.</summary>
    private static bool HasName(string stat, string name)
    {
        var (open, close) = (stat.IndexOf('(', StringComparison.Ordinal), stat.LastIndexOf(')'));
        return open >= 0 && close + 2 < stat.Length && stat[(open + 1)..close] == name && stat[close + 2] is not ('Z' or 'X');
    }

    private static bool HasCommandLine(string line, ProcessCondition wanted)
    {
        var (words, arguments) = (line.TrimEnd('\0').Split('\0'), wanted.Arguments);
        if (words[0] != wanted.Process || words.Length <= arguments.Count)
            return false;
        var match = wanted.Match ?? (arguments.Count > 0 ? ArgumentMatch.Exact : ArgumentMatch.Partial);
        if (match == ArgumentMatch.Exact && words.Length != arguments.Count + 1)
            return false;
        return arguments.Index().All(argument => match == ArgumentMatch.Initial && argument.Index == arguments.Count - 1
            ? words[argument.Index + 1].StartsWith(argument.Item, StringComparison.Ordinal)
            : words[argument.Index + 1] == argument.Item);
    }
}
