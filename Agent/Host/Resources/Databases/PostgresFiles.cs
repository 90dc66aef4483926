using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Resources.Kinds;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>A PostgreSQL data directory.</summary>
internal sealed class PostgresFiles(string directory)
{
    /// <summary>One WAL segment. Without room for it, a server can neither be promoted nor go on for long.</summary>
    private const long LeastFreeBytes = 16 << 20;

    public string Folder => Path.TrimEndingDirectorySeparator(directory);

    /// <value>Without symbolic links.</value>
    public string RealFolder => MountPoint.Resolve(Folder, MountTable.Here());

    public string LogFolder => Path.Combine(Folder, "pg_wal");

    public string DivergenceNote => Path.Combine(Folder, "clusterportal.diverged");

    /// <value>A power loss can leave the note empty, which then counts as the worse kind.</value>
    public Divergence Divergence => PromotableCopies.Read(DivergenceNote) switch
    {
        nameof(Divergence.Overrun) => Divergence.Overrun,
        _ when File.Exists(DivergenceNote) => Divergence.OtherHistory,
        _ => Divergence.None,
    };

    public int? Version =>
        int.TryParse(PromotableCopies.Read(Path.Combine(Folder, "PG_VERSION"))?.Split('.')[0], provider: null, out var major)
            ? major
            : null;

    /// <value>Changes when a server has run or the data was replaced. Null: there is no data.</value>
    public DateTime? Stamp =>
        new FileInfo(Path.Combine(Folder, "global", "pg_control")) is { Exists: true } control ? control.LastWriteTimeUtc : null;

    /// <value>Null: the data and the log have room.</value>
    public string? FullFolder =>
        Array.Find([Folder, LogFolder], folder => Try(() => new DriveInfo(folder).AvailableFreeSpace < LeastFreeBytes));

    public DataFiles Look() => new(Folder, Stamp?.Ticks, FullFolder) { Divergence = Divergence };

    /// <summary>Of a text such as 0/3000148; 0 for any other.</summary>
    public static ulong Offset(string? lsn) => lsn?.Split('/') is [var high, var low] ? (Hex(high) << 32) + Hex(low) : 0;

    public static string Lsn(ulong offset) => string.Create(CultureInfo.InvariantCulture, $"{offset >> 32:X}/{(uint)offset:X}");

    /// <summary>
    /// Adds the timelines to an offset that was read before. They come from the names of the WAL segments, because the control file of a
    /// standby learns of a new timeline only at a later restart point.
    /// </summary>
    public CopyReading? Describe(string database, ulong offset, ulong segmentBytes) => Try(() =>
    {
        var segments = Directory.EnumerateFiles(LogFolder).Select(path => Path.GetFileName(path))
            .Where(name => name.Length == 24 && name.All(char.IsAsciiHexDigit)).ToList();
        if (segments.Max(StringComparer.Ordinal)?[..8] is not { } timeline)
            return null;
        var history = PromotableCopies.Read(Path.Combine(LogFolder, timeline + ".history")) ?? "";
        return new CopyReading(database, new(Hex(timeline).ToString(CultureInfo.InvariantCulture), offset))
        {
            Forks =
            [
                .. history.Split('\n').Select(line => line.Split('\t')).Where(words => words is [[>= '0' and <= '9', ..], _, ..])
                    .Select(words => new LogPosition(words[0], Offset(words[1]))),
            ],
            OldestLog = segments.Min(name => (Hex(name[8..16]) << 32) + (Hex(name[16..]) * segmentBytes)),
        };
    });

    private static ulong Hex(string text) => ulong.TryParse(text, NumberStyles.HexNumber, provider: null, out var number) ? number : 0;

    private static T? Try<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return default;
        }
    }
}
