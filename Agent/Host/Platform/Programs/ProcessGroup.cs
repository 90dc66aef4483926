using System.Globalization;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>The living processes of a program and of all that it started, from /proc. Zombies do nothing, and do not count.</summary>
internal static class ProcessGroup
{
    // Among the fields after the name, as proc_pid_stat(5) lists them.
    private const int State = 0, Group = 2, StartTime = 19;

    /// <summary>Each as its id, "@" and its start time, because ids are used again.</summary>
    public static IReadOnlyList<string> Members(int group)
    {
        var wanted = group.ToString(CultureInfo.InvariantCulture);
        return [.. Directory.EnumerateDirectories("/proc").Select(folder => folder["/proc/".Length..]).Where(id => char.IsAsciiDigit(id[0]))
            .Select(id => Status(id) is { } status && status[Group] == wanted ? $"{id}@{status[StartTime]}" : null).OfType<string>()];
    }

    /// <summary>One process, named as in <see cref="Members"/>; null once it has ended.</summary>
    public static string? Identify(int id) =>
        Status(id.ToString(CultureInfo.InvariantCulture)) is { } status ? $"{id}@{status[StartTime]}" : null;

    /// <summary>The id of one of <see cref="Members"/>; null once it has ended.</summary>
    public static string? IdIfAlive(string member) =>
        member.Split('@') is [var id, var started] && Status(id)?[StartTime] == started ? id : null;

    private static string[]? Status(string id)
    {
        try
        {
            var stat = File.ReadAllText($"/proc/{id}/stat");
            var fields = stat[(stat.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            return fields.Length > StartTime && fields[State] is not ("Z" or "X") ? fields : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
