using System.Globalization;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State.Events;

/// <summary>How much history is kept while the portal is away.</summary>
/// <param name="Events">20,000 by default.</param>
/// <param name="Bytes">16 MB by default, on disk.</param>
/// <param name="SegmentEvents">1,000 by default: what one file holds.</param>
public sealed record SpoolLimits(int Events = 20_000, long Bytes = 16 * 1024 * 1024, int SegmentEvents = 1_000);

/// <summary>
/// Events on disk until the portal has stored them: files of JSON lines, named by their first sequence, appended and fsynced.
/// When it is full the oldest are dropped, and an <see cref="EventKind.EventsLost"/> in the last dropped one's place marks the gap.
/// A torn last line (power loss while writing) is cut off. Not thread-safe.
/// </summary>
public sealed class EventSpool : IDisposable
{
    private const string Suffix = ".jsonl";

    /// <summary>Events that also stay in memory, so that a portal which keeps up needs no read from the disk.</summary>
    private const int MostRecent = 200;

    private readonly string _folder;
    private readonly SpoolLimits _limits;
    private readonly List<Segment> _segments = [];
    private readonly Queue<NodeEvent> _recent = new();
    private FileStream? _writing;
    private long _acknowledged;

    private EventSpool(string folder, SpoolLimits limits)
    {
        _folder = folder;
        _limits = limits;
    }

    /// <summary>The highest sequence ever given.</summary>
    public long LastSequence { get; private set; }

    public int PendingCount => _segments.Sum(segment => (int)Math.Clamp(segment.Last - _acknowledged, 0, segment.Events));

    private string AcknowledgedFile => Path.Combine(_folder, "acknowledged");

    /// <exception cref="IOException">The disk refuses.</exception>
    public static EventSpool Open(string folder, SpoolLimits? limits = null)
    {
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var spool = new EventSpool(folder, limits ?? new());
        spool.Load();
        return spool;
    }

    /// <summary>Written and fsynced when it returns. Sequences must rise by one.</summary>
    /// <exception cref="IOException">The disk is full or refuses. Events up to <see cref="LastSequence"/> are written, those after it are not.</exception>
    public void Append(IReadOnlyList<NodeEvent> events)
    {
        for (var written = 0; written < events.Count;)
        {
            if (_writing is null || _segments[^1].Events >= _limits.SegmentEvents)
                Rotate(events[written].Sequence);
            var part = events.Skip(written).Take(_limits.SegmentEvents - _segments[^1].Events).ToList();
            Write(part);
            written += part.Count;
        }

        DropStored();
        DropOldest();
    }

    private void Write(List<NodeEvent> events)
    {
        using var lines = new MemoryStream();
        foreach (var one in events)
        {
            lines.Write(JsonSerializer.SerializeToUtf8Bytes(one, ContractJson.Default.NodeEvent));
            lines.Write("\n"u8);
        }

        var end = _writing!.Length;
        try
        {
            _writing.Write(lines.GetBuffer().AsSpan(0, (int)lines.Length));
            _writing.Flush(flushToDisk: true);
        }
        catch (IOException)
        {
            _writing.SetLength(end); // half a line would swallow the next one
            throw;
        }

        _segments[^1].Events += events.Count;
        _segments[^1].Bytes = _writing.Length;
        LastSequence = events[^1].Sequence;
        _segments[^1].Last = LastSequence;
        events.ForEach(_recent.Enqueue);
        ForgetRecent(upTo: LastSequence - MostRecent);
    }

    /// <summary>The oldest that the portal has not stored, at most so many and so many bytes; at least one when there is one.</summary>
    /// <exception cref="IOException">The disk refuses.</exception>
    public IReadOnlyList<NodeEvent> Batch(int count, int bytes)
    {
        var batch = new List<NodeEvent>();
        foreach (var one in OnlyOnDisk().Concat(_recent))
        {
            if (batch.Count == 0 && one.Sequence > _acknowledged + 1)
                batch.Add(Gap(one));
            bytes -= Size(one);
            if (batch.Count >= count || (bytes < 0 && batch.Count > 0))
                break;
            batch.Add(one);
        }

        return batch;
    }

    /// <summary>The portal has stored all up to this one. What lies on disk of them goes with the next append.</summary>
    public void Acknowledge(long sequence)
    {
        if (sequence <= _acknowledged)
            return;
        _acknowledged = sequence;
        ForgetRecent(upTo: sequence);

        // A portal that knows more than this disk does: go on above it.
        LastSequence = Math.Max(LastSequence, sequence);
    }

    /// <summary>From the files, newest first, so it needs no open spool and is safe beside one.</summary>
    public static IEnumerable<NodeEvent> Latest(string folder) =>
        Directory.EnumerateFiles(folder, "*" + Suffix).OrderDescending(StringComparer.Ordinal)
            .SelectMany(path => File.ReadLines(path).Reverse())
            .Select(line => Parse(System.Text.Encoding.UTF8.GetBytes(line))).OfType<NodeEvent>();

    public void Dispose() => _writing?.Dispose();

    private static int Size(NodeEvent one) => 160 + one.Kind.Length + one.Data.Sum(d => d.Key.Length + (3 * d.Value.Length) + 6)
        + (one.KeyedData is { } keyed
            ? JsonSerializer.SerializeToUtf8Bytes(keyed, ContractJson.Default.IReadOnlyDictionaryStringKeyedMessage).Length
            : 0);

    /// <summary>The events that the portal has not stored and that are older than the recent ones, the oldest first.</summary>
    private IEnumerable<NodeEvent> OnlyOnDisk()
    {
        var newest = _recent.TryPeek(out var recent) ? recent.Sequence - 1 : LastSequence;
        var given = _acknowledged;
        foreach (var segment in _segments)
        {
            // A line beyond the segment's last event was torn, and its number was given again.
            var last = Math.Min(segment.Last, newest);
            if (last <= given)
                continue;
            foreach (var line in LinesOf(segment))
            {
                if (Parse(System.Text.Encoding.UTF8.GetBytes(line)) is not { } one || one.Sequence <= given || one.Sequence > last)
                    continue;
                given = one.Sequence;
                yield return one;
            }
        }
    }

    /// <summary>A file that somebody has deleted is a gap, and must not hold up the later events.</summary>
    private static IEnumerable<string> LinesOf(Segment segment)
    {
        try
        {
            return File.ReadLines(segment.Path);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return [];
        }
    }

    private void ForgetRecent(long upTo)
    {
        while (_recent.TryPeek(out var first) && first.Sequence <= upTo)
            _recent.Dequeue();
    }

    private NodeEvent Gap(NodeEvent first) => new()
    {
        Sequence = first.Sequence - 1,
        Order = first.Order - 1,
        At = first.At,
        Kind = EventKind.EventsLost,
        Severity = EventSeverity.Warning,
        Data = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["count"] = (first.Sequence - 1 - _acknowledged).ToString(CultureInfo.InvariantCulture),
        },
    };

    private void DropStored()
    {
        if (_segments.Count < 2 || _segments[1].First > _acknowledged + 1)
            return;
        AtomicFile.Write(AcknowledgedFile, System.Text.Encoding.ASCII.GetBytes(_acknowledged.ToString(CultureInfo.InvariantCulture)));
        while (_segments.Count > 1 && _segments[1].First <= _acknowledged + 1)
            DeleteFirstSegment();
    }

    private void DropOldest()
    {
        while (_segments.Count > 1 && (PendingCount > _limits.Events || _segments.Sum(s => s.Bytes) > _limits.Bytes))
        {
            ForgetRecent(upTo: _segments[1].First - 1);
            DeleteFirstSegment();
        }
    }

    private void DeleteFirstSegment()
    {
        File.Delete(_segments[0].Path);
        _segments.RemoveAt(0);
    }

    private void Rotate(long first)
    {
        _writing?.Dispose();
        var path = Path.Combine(_folder, first.ToString("D19", CultureInfo.InvariantCulture) + Suffix);
        _writing = new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            Share = FileShare.Read,
            BufferSize = 0,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
        _segments.RemoveAll(s => s.Path == path);
        _segments.Add(new Segment(path, first));
        AtomicFile.FlushFolder(_folder);
    }

    private void Load()
    {
        if (File.Exists(AcknowledgedFile))
            _ = long.TryParse(File.ReadAllText(AcknowledgedFile), NumberStyles.None, CultureInfo.InvariantCulture, out _acknowledged);
        LastSequence = _acknowledged;
        foreach (var path in Directory.EnumerateFiles(_folder, "*" + Suffix).Order(StringComparer.Ordinal))
        {
            if (!long.TryParse(Path.GetFileNameWithoutExtension(path), NumberStyles.None, CultureInfo.InvariantCulture, out var first))
                continue;
            var segment = new Segment(path, first);
            _segments.Add(segment);
            LoadSegment(segment);
        }

        LastSequence = Math.Max(LastSequence, _segments.Count == 0 ? 0 : _segments[^1].First - 1);
    }

    // What cannot be read ends the segment: a line is only ever torn at the end.
    private void LoadSegment(Segment segment)
    {
        ReadOnlySpan<byte> left = AtomicFile.Read(segment.Path);
        segment.Bytes = left.Length;
        for (int end; (end = left.IndexOf((byte)'\n')) >= 0; left = left[(end + 1)..])
        {
            if (Parse(left[..end]) is not { } one || one.Sequence <= LastSequence)
                continue;
            segment.Events++;
            LastSequence = one.Sequence;
            segment.Last = one.Sequence;
        }
    }

    private static NodeEvent? Parse(ReadOnlySpan<byte> line)
    {
        try
        {
            return JsonSerializer.Deserialize(line, ContractJson.Default.NodeEvent);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private sealed class Segment(string path, long first)
    {
        public string Path { get; } = path;

        public long First { get; } = first;

        /// <value>The sequence of its newest event; 0 if it has none.</value>
        public long Last { get; set; }

        public int Events { get; set; }

        public long Bytes { get; set; }
    }
}
