using System.Collections.Frozen;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Names the tracked scripts that the import could not read. Any of them may fail over by stopping keepalived.</summary>
internal static class KeepalivedScripts
{
    private const int MostNames = 20;

    /// <summary>These run a later word of the command.</summary>
    private static readonly FrozenSet<string> Launchers =
        Set("sh bash dash ksh zsh python python2 python3 perl ruby php env sudo timeout nice nohup exec if then elif else ! . source");

    /// <summary>The command line shows all that these do.</summary>
    private static readonly FrozenSet<string> SystemPrograms = Set("killall kill pkill pgrep pidof ps systemctl service curl wget nc "
        + "netcat socat nmap ping ping6 fping arping dig host nslookup ip ss netstat lsof fuser test [ [[ true false exit echo sleep cat "
        + "ls stat grep egrep awk sed cut head tail wc xargs logger mountpoint findmnt openssl docker podman mysql mysqladmin mariadb "
        + "mariadb-admin psql pg_isready redis-cli ncat");

    public static IEnumerable<SourceFile> Imported(ImportContext context) =>
        [.. context.Each(FormatKind.Script), .. context.Each(FormatKind.LvsScript), .. context.Each(FormatKind.Unknown)];

    public static void NoteUnseen(ImportContext context, ImportedCluster cluster)
    {
        var seen = Imported(context).Select(file => file.Path[^1]).Concat(SystemPrograms).ToHashSet(StringComparer.Ordinal);
        var unseen = string.Join(", ", cluster.Groups.SelectMany(group => group.Conditions ?? []).OfType<ScriptCondition>()
            .SelectMany(condition => Programs(condition.Command)).Where(program => !seen.Contains(Path.GetFileName(program)))
            .Distinct(StringComparer.Ordinal).Take(MostNames));
        if (unseen.Length == 0)
            return;
        var note = ImportNote.Of("scripts-unseen", $"Import these scripts too, or check that they neither stop keepalived nor look "
            + $"for it: {unseen}. Only a script's exit status moves the VIPs now.");
        cluster.Notes.Add(note with { Differs = true });
    }

    /// <summary>Shell text is split without regard to quotes, so only paths count there: any other word may be an argument.</summary>
    private static IEnumerable<string> Programs(IReadOnlyList<string> command) =>
        command is [var shell, "-c", var text, ..] && Launchers.Contains(Path.GetFileName(shell))
            ? text.Split([";", "|", "&&", "(", ")", "`"], StringSplitOptions.None)
                .SelectMany(part => Program(part.Split([' ', '\t', '"', '\''], StringSplitOptions.RemoveEmptyEntries)))
                .Where(program => program[0] is '/' or '.')
            : Program(command);

    private static IEnumerable<string> Program(IReadOnlyList<string> words) => words
        .Where((word, i) => word is [not ('-' or (>= '0' and <= '9')), ..] && !word.Contains('=', StringComparison.Ordinal)
            && (i == 0 || word[0] == '/' || words[i - 1] is not ("-u" or "-g" or "-s")))
        .Select(word => word.Split(' ')[0]).Where(word => word.Length > 0 && !Launchers.Contains(Path.GetFileName(word))).Take(1);

    private static FrozenSet<string> Set(string words) => words.Split(' ').ToFrozenSet(StringComparer.Ordinal);
}
