using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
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

    /// <value>While the agent rewinds the copy: what the data directory has of this node's own.</value>
    public string KeptSettings => RealFolder + ".settings";

    /// <inheritdoc cref="DataFiles.IsHalfRewound"/>
    public bool IsHalfRewound => Stamp is null && Directory.Exists(KeptSettings);

    /// <value>A power loss can leave the note empty, which then counts as the worse kind.</value>
    public Divergence Divergence => PromotableCopies.Read(DivergenceNote) switch
    {
        nameof(Divergence.Overrun) => Divergence.Overrun,
        nameof(Divergence.LostWrites) => Divergence.LostWrites,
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

    public DataFiles Look() => new(Folder, Stamp?.Ticks, FullFolder) { Divergence = Divergence, IsHalfRewound = IsHalfRewound };

    /// <summary>The segments with log from that offset on. A recycled one has a later name, but still its old content.</summary>
    public IEnumerable<string> SegmentsFrom(ulong offset) =>
        from file in new DirectoryInfo(LogFolder).EnumerateFiles()
        where IsSegment(file.Name)
        let start = StartOf(file.Name, (ulong)file.Length)
        where start + (ulong)file.Length > offset && PageAddressOf(file) == start
        select file.FullName;

    /// <summary>Of a text such as 0/3000148; 0 for any other.</summary>
    public static ulong Offset(string? lsn) => lsn?.Split('/') is [var high, var low] ? (Hex(high) << 32) + Hex(low) : 0;

    public static bool IsSegment(string name) => name.Length == 24 && name.All(char.IsAsciiHexDigit);

    public static string Lsn(ulong offset) => string.Create(CultureInfo.InvariantCulture, $"{offset >> 32:X}/{(uint)offset:X}");

    /// <summary>
    /// Adds the timelines to an offset that was read before. They come from the names of the WAL segments, because the control file of a
    /// standby learns of a new timeline only at a later restart point.
    /// </summary>
    /// <param name="segmentBytes">0: unknown, and so is the oldest log.</param>
    public CopyReading? Describe(string database, ulong offset, ulong segmentBytes) => Try(() =>
    {
        var segments = Directory.EnumerateFiles(LogFolder).Select(path => Path.GetFileName(path)).Where(IsSegment).ToList();
        if (segments.Max(StringComparer.Ordinal)?[..8] is not { } timeline)
            return null;
        var history = PromotableCopies.Read(Path.Combine(LogFolder, timeline + ".history")) ?? "";
        var position = new LogPosition(Hex(timeline).ToString(CultureInfo.InvariantCulture), offset);
        var forks = history.Split('\n').Select(line => line.Split('\t')).Where(words => words is [[>= '0' and <= '9', ..], _, ..])
            .Select(words => new LogPosition(words[0], Offset(words[1]))).ToList();
        var oldestSegment = segments.Min(name => StartOf(name, segmentBytes));
        var lastGap = UnreachableForks([.. forks, position], segments, segmentBytes).DefaultIfEmpty().Max();
        return new CopyReading(database, position) { Forks = forks, OldestLog = Math.Max(oldestSegment, lastGap) };
    });

    /// <summary>
    /// A server sends the end of a timeline from the next timeline's segment. With archiving, a further promotion within that segment
    /// renames it to .partial, and from then on no standby can stream up to the fork.
    /// </summary>
    /// <param name="ends">Of all timelines, oldest first.</param>
    private static IEnumerable<ulong> UnreachableForks(List<LogPosition> ends, List<string> segments, ulong segmentBytes)
    {
        if (segmentBytes == 0)
            yield break;
        var present = segments.Select(name => (Timeline: Hex(name[..8]), Start: StartOf(name, segmentBytes))).ToHashSet();
        foreach (var (fork, next) in ends.Zip(ends.Skip(1)))
        {
            var start = fork.Offset - (fork.Offset % segmentBytes);
            if (start != fork.Offset && !present.Contains((CopyState.Number(next.History), start)))
                yield return fork.Offset;
        }
    }

    /// <summary>xlp_pageaddr of the first page, in the machine's byte order (access/xlog_internal.h).</summary>
    private static ulong PageAddressOf(FileInfo segment)
    {
        var address = new byte[sizeof(ulong)];
        using var file = File.OpenHandle(segment.FullName);
        RandomAccess.Read(file, address, fileOffset: 8);
        return BitConverter.ToUInt64(address);
    }

    private static ulong StartOf(string segment, ulong segmentBytes) => (Hex(segment[8..16]) << 32) + (Hex(segment[16..]) * segmentBytes);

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
