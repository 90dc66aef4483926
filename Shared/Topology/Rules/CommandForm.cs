namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>The form of every command in a topology: a program, then each argument, without a shell.</summary>
internal static class CommandForm
{
    /// <summary>For a command whose program needs an absolute path.</summary>
    public static void WithPath(IReadOnlyList<string> command, string at, Findings findings)
    {
        if (command is [['/', ..] program, ..])
        {
            WarnOfSpaces(program, at, findings);
            return;
        }

        findings.Error(at, "not-absolute",
            $"A command is a list: the program's absolute path, then its arguments. It is not run through a shell.");
    }

    /// <summary>For a command whose program may also be searched in the agent's PATH.</summary>
    public static void WithPathOrName(IReadOnlyList<string> command, string at, Findings findings)
    {
        if (command is [var program, ..] && IsPathOrName(program) && !command.Any(word => word.Contains('\0', StringComparison.Ordinal)))
        {
            WarnOfSpaces(program, at, findings);
            return;
        }

        findings.Error(at, "command-form",
            $"A command is a list: a program name or absolute path, then each argument. For shell syntax, start with sh and -c.");
    }

    private static bool IsPathOrName(string program) =>
        program.StartsWith('/') || (program.Length > 0 && !program.AsSpan().ContainsAny('/', ' '));

    /// <summary>A path may contain spaces, so this is no error. The message does not quote the command, which may hold a secret.</summary>
    private static void WarnOfSpaces(string program, string at, Findings findings)
    {
        if (program.Any(char.IsWhiteSpace))
        {
            findings.Warning(at, "command-form", $"The first item is taken as the program's path, including its spaces. "
                + $"Write each argument as an item of its own, as in [/usr/bin/killall, \"-0\", haproxy].");
        }
    }
}
