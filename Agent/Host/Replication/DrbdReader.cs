using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Programs;
using ClusterPortal.Agent.Host.Scheduling;

namespace ClusterPortal.Agent.Host.Replication;

/// <summary>
/// Reads one DRBD resource's status. DRBD 8.4 blocks drbdsetup while a promotion waits for its handler, so it is read from /proc/drbd.
/// DRBD 9 lists no resources there. Safe from any thread.
/// </summary>
/// <param name="configuration">The file for drbdadm; null: its default.</param>
internal sealed class DrbdReader(string resource, string? configuration)
{
    private const string Proc = "/proc/drbd";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan MinorsLifetime = TimeSpan.FromMinutes(1);

    private volatile Minors? _minors;

    /// <summary>Of the loaded module, such as 8.4.11; null: none is loaded.</summary>
    public static string? Version => ReadProc()?.Split([' ', '\n'], 3) is ["version:", var version, ..] ? version : null;

    public static bool IsVersion8(string version) => version.StartsWith("8.", StringComparison.Ordinal);

    /// <summary>Null: the resource is not up, or cannot be read.</summary>
    /// <param name="minors">Separated by spaces, if the caller knows them.</param>
    public DrbdStatus? Read(string? minors = null)
    {
        if (Version is not { } version)
            return null;
        if (!IsVersion8(version))
            return ProgramRun.Run(new("drbdsetup", "events2", "--now", resource), Timeout) is { Ok: true } end
                ? DrbdStatus.FromEvents(end.Output)
                : null;
        var numbers = minors is null ? ConfiguredMinors() : Words(minors);
        return DrbdStatus.FromProc(ReadProc() ?? "", numbers);
    }

    /// <summary>Runs a command of drbdadm that only reads the configuration.</summary>
    public ProgramEnd Admin(string command) =>
        ProgramRun.Run(new(["drbdadm", .. configuration is null ? (string[])[] : ["-c", configuration], command, resource]), Timeout);

    private static string? ReadProc()
    {
        try
        {
            return File.Exists(Proc) ? File.ReadAllText(Proc) : null;
        }
        catch (IOException)
        {
            return null; // the module was unloaded this moment
        }
    }

    private static string[] Words(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The last answer stays valid while drbdadm fails, for example during an edit of its file.</summary>
    private string[] ConfiguredMinors()
    {
        if (_minors is { } known && LeaseClock.Now < known.Until)
            return known.Numbers;
        var numbers = Admin("sh-minor") is { Ok: true } end ? Words(end.Output) : _minors?.Numbers ?? [];
        _minors = new Minors(numbers, LeaseClock.Now + (numbers.Length > 0 ? MinorsLifetime : Timeout));
        return numbers;
    }

    private sealed record Minors(string[] Numbers, Instant Until);
}
