using System.Globalization;
using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Reads the system's journal of this boot.</summary>
internal static class Journal
{
    private const string CursorLabel = "-- cursor: ";

    /// <summary>A disk that stalls must make the state unknown. The first reading may cover months.</summary>
    private static readonly TimeSpan LongestFirstReading = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestReading = TimeSpan.FromSeconds(10);

    private static readonly string[] Command = ["journalctl", "--system", "--boot", "--quiet", "--no-pager", "--output=cat"];

    /// <summary>Passes on the messages of these processes, oldest first, and none after it has returned.</summary>
    /// <param name="cursor">
    /// The last entry of the previous reading, which comes again. --after-cursor would skip a new one if that has been rotated away.
    /// </param>
    /// <returns>The cursor for the next reading, which is empty before the first entry; null: the journal cannot be read.</returns>
    public static string? Read(IEnumerable<int> processes, string cursor, Action<string> take)
    {
        var gate = new Lock();
        var isOpen = true;
        string? last = null;
        string[] start = cursor.Length > 0 ? [$"--cursor={cursor}"] : [];
        var matches = processes.Select(id => string.Create(CultureInfo.InvariantCulture, $"_PID={id}"));
        var call = new ProgramCall([.. Command, "--show-cursor", .. start, .. matches]) { EachLine = TakeLine };
        var end = ProgramRun.Run(call, cursor.Length > 0 ? LongestReading : LongestFirstReading);
        lock (gate)
            isOpen = false;
        if (end.Ok && last is not null)
            return last;
        // journalctl exits with 1 and says nothing if no entry matches.
        var hasFailed = end.ExitCode is null || (!end.Ok && end.Errors.Length > 0);
        return !hasFailed && HasEntry() ? cursor : null;

        void TakeLine(string line)
        {
            lock (gate)
            {
                if (isOpen && line.StartsWith(CursorLabel, StringComparison.Ordinal))
                    last = line[CursorLabel.Length..];
                else if (isOpen)
                    take(line);
            }
        }
    }

    /// <summary>Rotation removes the oldest entries, so all later ones are still there.</summary>
    public static bool ReachesBackTo(DateTimeOffset time) =>
        HasEntry(string.Create(CultureInfo.InvariantCulture, $"--until=@{time.ToUnixTimeSeconds() + 1}"));

    private static bool HasEntry(params string[] options) =>
        ProgramRun.Run(new ProgramCall([.. Command, "--reverse", "--lines=1", .. options]), LongestReading) is { Ok: true, Output: not "" };
}
