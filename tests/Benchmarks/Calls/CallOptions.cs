using System.Globalization;

namespace ClusterPortal.Benchmarks.Calls;

/// <summary>The arguments of <c>./portal bench calls</c>.</summary>
internal sealed record CallOptions
{
    public static readonly string Usage =
        $"usage: ./portal bench calls [--size {string.Join('|', CallLoad.All.Select(load => load.Name))}]... [--runs 3] [CALL...]";

    /// <value>Empty: all.</value>
    public IReadOnlyList<CallLoad> Loads { get; init; } = [];

    /// <value>Parts of the names of the calls to measure. Empty: all.</value>
    public IReadOnlyList<string> Calls { get; init; } = [];

    public int Runs { get; init; } = 3;

    /// <returns>Null: not understood.</returns>
    public static CallOptions? Parse(ReadOnlySpan<string> args) => args switch
    {
        [] => new(),
        ["--size", var name, .. var rest] when CallLoad.All.FirstOrDefault(load => load.Name == name) is { } load
            && Parse(rest) is { } others => others with { Loads = [load, .. others.Loads] },
        ["--runs", var text, .. var rest] when int.TryParse(text, CultureInfo.InvariantCulture, out var runs) && runs is > 0 and < 100
            && Parse(rest) is { } others => others with { Runs = runs },
        [[not '-', ..] call, .. var rest] when Parse(rest) is { } others => others with { Calls = [call, .. others.Calls] },
        _ => null,
    };

    public bool Wants(Call call) => Calls.Count == 0 || Calls.Any(part => call.Name.Contains(part, StringComparison.Ordinal));
}
