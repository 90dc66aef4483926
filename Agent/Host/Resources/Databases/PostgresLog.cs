using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Finds PostgreSQL's own words for a failure. Each method returns an empty text if there are none.</summary>
internal sealed class PostgresLog(PostgresServer server)
{
    private const string PlainLog = "stderr ";

    /// <summary>These end one connection, and not the server.</summary>
    private static readonly string[] Harmless =
        ["the database system is", "terminating ", "primary server:", "WAL stream", "authentication failed", "pg_hba.conf entry"];

    /// <summary>The last FATAL or PANIC since the server's latest start, with its DETAIL.</summary>
    public static string FatalIn(string log)
    {
        var start = Math.Max(0, log.LastIndexOf("starting PostgreSQL", StringComparison.Ordinal));
        var lines = log[start..].Split('\n');
        var index = Array.FindLastIndex(lines, IsFatal);
        if (index < 0)
            return "";
        var detail = From(lines.ElementAtOrDefault(index + 1) ?? "", "DETAIL:");
        return ProgramEnd.Excerpt($"{From(lines[index], "FATAL:", "PANIC:")} {detail}");
    }

    /// <summary>What the next start would say about the settings files. The line before the FATAL names the setting.</summary>
    public string SettingsError()
    {
        var check = server.Setting("port");
        var lines = check.Errors.Split('\n').Select(line => From(line, "LOG:", "FATAL:"));
        return check.Ok ? "" : ProgramEnd.Excerpt(string.Join(' ', lines));
    }

    public string LastWords()
    {
        if (SettingsError() is { Length: > 0 } error)
            return error;
        // The logging collector names its file here, and each start removes the name first.
        var names = PromotableCopies.Read(Path.Combine(server.Files.Folder, "current_logfiles")) ?? "";
        if (!names.StartsWith(PlainLog, StringComparison.Ordinal) || File.Exists(Path.Combine(server.Files.Folder, "postmaster.pid")))
            return "";
        var file = Path.Combine(server.Files.Folder, names.Split('\n')[0][PlainLog.Length..]);
        return FatalIn(ProgramRun.Run(server.AsUser("tail", "-c", "4000", "--", file), TimeSpan.FromSeconds(3)).Output);
    }

    private static bool IsFatal(string line) =>
        From(line, "FATAL:", "PANIC:") is not "" && !Array.Exists(Harmless, words => line.Contains(words, StringComparison.Ordinal));

    /// <summary>Drops the time and the process before the severity, which would make each repetition a new warning.</summary>
    private static string From(string line, params string[] severities)
    {
        var start = severities.Max(severity => line.IndexOf(severity, StringComparison.Ordinal));
        return start < 0 ? "" : line[start..];
    }
}
