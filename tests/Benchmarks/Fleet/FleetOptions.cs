using System.Globalization;

namespace ClusterPortal.Benchmarks.Fleet;

/// <summary>The arguments of <c>./portal bench portal</c>.</summary>
internal sealed record FleetOptions
{
    public const string Usage = "usage: ./portal bench portal [cpu|memory|wal|replicas|weight|ack|restart|enrol...] [--agents 5000] "
        + "[--nodes 5] [--seconds 60] [--warm-up 30] [--saves 100] [--services 1000,10000] [--peer CHECKOUT]";

    private static readonly string[] AllRows = ["cpu", "memory", "wal", "replicas", "weight", "ack", "restart", "enrol"];

    public IReadOnlyList<string> Rows { get; init; } = [];

    public int Agents { get; init; } = 5_000;

    /// <value>Of each cluster.</value>
    public int Nodes { get; init; } = 5;

    /// <value>The real servers of each cluster.</value>
    public int Servers { get; init; } = 4;

    public int Seconds { get; init; } = 60;

    public int WarmUp { get; init; } = 30;

    public int Saves { get; init; } = 100;

    public IReadOnlyList<int> Services { get; init; } = [1_000, 10_000];

    /// <returns>Null: not understood.</returns>
    public static FleetOptions? Parse(ReadOnlySpan<string> args) => args switch
    {
        [] => new(),
        ["--services", var list, .. var rest] when Parse(rest) is { } o && list.Split(',').All(n => Number(n) > 0) =>
            o with { Services = [.. list.Split(',').Select(Number)] },
        [['-', ..] name, var value, .. var rest] when Number(value) is > 0 and var number => Parse(rest)?.With(name, number),
        [var row, .. var rest] when AllRows.Contains(row, StringComparer.Ordinal) && Parse(rest) is { } o =>
            o with { Rows = [row, .. o.Rows] },
        _ => null,
    };

    public bool Wants(params string[] any) => Rows.Count == 0 || Rows.Intersect(any, StringComparer.Ordinal).Any();

    private static int Number(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;

    private FleetOptions? With(string name, int number) => name switch
    {
        "--agents" => this with { Agents = number },
        "--nodes" => this with { Nodes = number },
        "--seconds" => this with { Seconds = number },
        "--warm-up" => this with { WarmUp = number },
        "--saves" => this with { Saves = number },
        _ => null,
    };
}
