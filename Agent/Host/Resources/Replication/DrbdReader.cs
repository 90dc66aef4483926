using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;

namespace ClusterPortal.Agent.Host.Resources.Replication;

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
    private volatile Reading? _reading;

    /// <summary>Of the loaded module, such as 8.4.11; null: none is loaded.</summary>
    public static string? Version => ReadProc()?.Split([' ', '\n'], 3) is ["version:", var version, ..] ? version : null;

    /// <summary>DRBD 8.4 begins a generation with a change of its status; DRBD 9 with the next write, which does not show there.</summary>
    private static TimeSpan LineageLifetime => TimeSpan.FromSeconds(IsVersion8(Version ?? "") ? 10 : 1);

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

    /// <summary>The status with the data's generations, which cost a program for each volume and are therefore kept for a while.</summary>
    public DrbdStatus? ReadWithLineage()
    {
        if (Read() is not { } drbd)
        {
            _reading = null;
            return null;
        }

        var last = _reading;
        var isSteady = last is not null && (last.Disks, last.Primary, last.Frozen) == (drbd.Disks, drbd.State.Primary, drbd.Frozen);
        if (drbd.Volumes.Count == 0)
        {
            _reading = null;
        }
        else if ((!isSteady || LeaseClock.Now >= last!.Until) && ReadLineage(drbd) is { } lineage)
        {
            // A resynchronisation may have begun meanwhile, and its UUIDs name no data.
            if (Read() is var after && after is not { Volumes.Count: > 0 })
            {
                _reading = null;
                return after;
            }

            // DRBD shows a new state just before it changes the UUIDs, so the first reading in a state is not kept.
            var until = isSteady ? LeaseClock.Now + LineageLifetime : Instant.Past;
            _reading = new Reading(drbd.Disks, drbd.State.Primary, drbd.Frozen, lineage, until);
        }

        return WithLastLineage(drbd);
    }

    /// <summary>Runs no program, so it does not wait for a promotion.</summary>
    public DrbdStatus? WithLastLineage(DrbdStatus? drbd) =>
        drbd is { Volumes.Count: > 0 } ? drbd with { State = drbd.State with { Lineage = _reading?.Lineage } } : drbd;

    /// <summary>The next <see cref="ReadWithLineage"/> asks DRBD again.</summary>
    public void ExpireLineage()
    {
        if (_reading is { } last)
            Interlocked.CompareExchange(ref _reading, last with { Until = Instant.Past }, last);
    }

    /// <summary>Runs a command of drbdadm that only reads the configuration.</summary>
    public ProgramEnd Admin(string command) =>
        ProgramRun.Run(new(["drbdadm", .. configuration is null ? (string[])[] : ["-c", configuration], command, resource]), Timeout);

    private static DataLineage? ReadLineage(DrbdStatus drbd)
    {
        var answers = new List<string>();
        foreach (var volume in drbd.Volumes)
        {
            if (ProgramRun.Run(new(["drbdsetup", "get-gi", .. volume]), Timeout) is not { Ok: true } end)
                return null;
            answers.Add(end.Output);
        }

        return DrbdGenerations.Parse(answers);
    }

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

    private sealed record Reading(string Disks, bool Primary, bool Frozen, DataLineage Lineage, Instant Until);

    private sealed record Minors(string[] Numbers, Instant Until);
}
