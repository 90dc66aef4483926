using System.Globalization;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>A process of the software that the agent replaces (proc(5)).</summary>
/// <param name="Program">One of the constants.</param>
internal sealed record PredecessorProcess(string Program, int Id, int Parent, string Executable, IReadOnlyList<string> Arguments)
{
    public const string Keepalived = "keepalived";

    /// <summary>Not called Heartbeat, which is a namespace here.</summary>
    public const string LinuxHa = "heartbeat";
    public const string Ldirectord = "ldirectord";
    public const string Pacemaker = "pacemaker";
    public const string Corosync = "corosync";

    /// <summary>These two are never retired. They depend on Pacemaker or corosync, and prevent a take-over.</summary>
    public const string Sbd = "sbd";
    public const string Dlm = "dlm_controld";

    public string? Directory => Target($"/proc/{Id}/cwd");

    public bool InContainer => Target($"/proc/{Id}/ns/pid") is { } space && space != Target("/proc/self/ns/pid");

    public bool FeedsWatchdog => Try(() => System.IO.Directory.EnumerateFileSystemEntries($"/proc/{Id}/fd")
        .Any(descriptor => Target(descriptor)?.StartsWith("/dev/watchdog", StringComparison.Ordinal) == true));

    /// <summary>The service in whose control group it runs. That may be one that only started it, such as ssh.service.</summary>
    public string? Unit => Try(() => File.ReadLines($"/proc/{Id}/cgroup")
        .Where(line => line.Contains(":/system.slice/", StringComparison.Ordinal)).Select(Path.GetFileName)
        .FirstOrDefault(name => name!.EndsWith(".service", StringComparison.Ordinal)));

    /// <summary>Those in the agent's network namespace: others cannot touch its addresses or table.</summary>
    public static List<PredecessorProcess> All() => [.. System.IO.Directory.EnumerateDirectories("/proc")
        .Select(folder => int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id) ? Try(() => Read(id)) : null)
        .OfType<PredecessorProcess>()];

    public static bool SharesNetwork(int id) => Target($"/proc/{id}/ns/net") is { } space && space == Target("/proc/self/ns/net");

    private static PredecessorProcess? Read(int id)
    {
        // A zombie has no executable. After an upgrade of its package a process runs a deleted one.
        if (Target($"/proc/{id}/exe")?.Replace(" (deleted)", "", StringComparison.Ordinal) is not { } executable || !SharesNetwork(id))
            return null;
        var arguments = File.ReadAllText($"/proc/{id}/cmdline").TrimEnd('\0').Split('\0');
        if (ProgramOf(executable, arguments) is not { } program)
            return null;
        var stat = File.ReadAllText($"/proc/{id}/stat");
        var parent = int.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[1], CultureInfo.InvariantCulture);
        return new PredecessorProcess(program, id, parent, executable, arguments);
    }

    private static string? ProgramOf(string executable, string[] arguments) => Path.GetFileName(executable) switch
    {
        (Keepalived or Corosync or Sbd or Dlm) and var name => name,
        "pacemakerd" => Pacemaker,
        // Elastic has an unrelated program of this name in a folder called bin.
        LinuxHa when executable.EndsWith("/heartbeat/heartbeat", StringComparison.Ordinal) => LinuxHa,
        // Its checkers rename themselves to "ldirectord tcp:...".
        var name when name.StartsWith("perl", StringComparison.Ordinal)
            && arguments.Take(3).Any(word => Path.GetFileName(word.Split(' ')[0]) == Ldirectord) => Ldirectord,
        _ => null,
    };

    private static string? Target(string link) => Try(() => new FileInfo(link).LinkTarget);

    private static T? Try<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return default; // it has ended meanwhile
        }
    }
}
