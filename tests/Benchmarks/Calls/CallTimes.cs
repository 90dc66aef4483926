namespace ClusterPortal.Benchmarks.Calls;

/// <summary>The medians of all calls, and their table.</summary>
internal sealed class CallTimes(IReadOnlyList<CallLoad> loads)
{
    /// <summary>The row that the others are compared with. It has no target.</summary>
    public const string Peer = "keepalived -t, both files";

    private const double TargetMs = 1_000;

    /// <summary>Infinity: the call failed.</summary>
    private readonly Dictionary<string, Dictionary<CallLoad, double>> _ms = new(StringComparer.Ordinal);

    public bool HasFailure => _ms.Values.Any(row => row.ContainsValue(double.PositiveInfinity));

    public bool HasCalls => Worst.Count > 0;

    private List<string> Worst => [.. _ms.Keys.Where(call => call != Peer).OrderByDescending(call => _ms[call].Values.Max())];

    public void Add(string call, CallLoad load, double ms)
    {
        _ms.TryAdd(call, []);
        _ms[call][load] = ms;
    }

    public string Table() =>
        Figures.Table("calls", $"Call, ms | {string.Join(" | ", loads.Select(load => load.Name))}", Worst.Prepend(Peer).Select(Row));

    public string Verdict()
    {
        var missed = Worst.FindAll(call => _ms[call].Values.Max() > TargetMs);
        if (missed.Count == 0)
            return $"All {Worst.Count} calls meet the target of 1 s.";
        return $"{missed.Count} of {Worst.Count} calls miss the target of 1 s:\n{string.Join('\n', missed.Select(Miss))}";
    }

    private static string Cell(double ms) => double.IsInfinity(ms) ? "failed" : FormattableString.Invariant($"{ms:N0}");

    private string Row(string call) => $"{call} | {string.Join(" | ", loads.Select(load => Cell(_ms[call][load])))}";

    private string Miss(string call) =>
        $"  {call} ({string.Join(", ", loads.Where(load => _ms[call][load] > TargetMs).Select(load => load.Name))})";
}
