using System.Text.Json;

namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>What came of some seeds: one line of a ledger.</summary>
internal sealed record SoakEntry(string Commit, ulong First, ulong Last)
{
    public double SimulatedHours { get; set; }

    public double CoreHours { get; set; }

    public long Events { get; set; }

    public long Starts { get; set; }

    public long Failovers { get; set; }

    public SortedDictionary<string, long> Faults { get; init; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, long> Exemptions { get; init; } = new(StringComparer.Ordinal);

    public List<SoakFinding> Findings { get; init; } = [];

    /// <value>By seed: <see cref="Outcome.Excused"/>.</value>
    public SortedDictionary<ulong, string> Excused { get; init; } = [];

    public long Histories => (long)(Last - First + 1);

    public void Add(Outcome outcome)
    {
        (SimulatedHours, Events) = (SimulatedHours + outcome.Simulated.TotalHours, Events + outcome.Events);
        (Starts, Failovers) = (Starts + outcome.Openings, Failovers + outcome.Moves);
        foreach (var (fault, count) in outcome.Faults)
            Faults[fault] = Faults.GetValueOrDefault(fault) + count;
        foreach (var (exemption, count) in outcome.Exemptions)
            Exemptions[exemption] = Exemptions.GetValueOrDefault(exemption) + count;
        if (outcome.Excused is { } excused)
            Excused[outcome.Plan.Seed] = excused;
        if (outcome.Failure is { } failure)
            Findings.Add(new SoakFinding(outcome.Plan.Seed, outcome.Verdict.ToString(), failure));
    }
}

internal sealed record SoakFinding(ulong Seed, string Verdict, string Failure);

/// <summary>
/// A file to which each batch of seeds adds a line once it is done, so that a soak goes on after whatever ended it. Lines of other commits stay, and
/// count for nothing.
/// </summary>
internal sealed class SoakLedger : IDisposable
{
    private readonly FileStream _file;
    private readonly Lock _lock = new();
    private readonly List<SoakEntry> _entries = [];

    /// <exception cref="IOException">Another soak writes to it.</exception>
    public SoakLedger(string path, string commit)
    {
        _file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read);
        using var reader = new StreamReader(_file, leaveOpen: true);
        while (reader.ReadLine() is { } line)
        {
            if (Read(line) is { } entry && entry.Commit == commit)
                _entries.Add(entry);
        }

        _file.Seek(0, SeekOrigin.End);
        _file.WriteByte((byte)'\n'); // the last line may have been cut off
    }

    public bool Has(ulong first)
    {
        lock (_lock)
            return _entries.Exists(entry => entry.First <= first && first <= entry.Last);
    }

    public void Write(SoakEntry entry)
    {
        lock (_lock)
        {
            _entries.Add(entry);
            _file.Write(JsonSerializer.SerializeToUtf8Bytes(entry));
            _file.WriteByte((byte)'\n');
            _file.Flush(flushToDisk: true);
        }
    }

    public IReadOnlyList<SoakEntry> Entries()
    {
        lock (_lock)
            return [.. _entries];
    }

    public void Dispose() => _file.Dispose();

    private static SoakEntry? Read(string line)
    {
        try
        {
            return line.Length == 0 ? null : JsonSerializer.Deserialize<SoakEntry>(line);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
