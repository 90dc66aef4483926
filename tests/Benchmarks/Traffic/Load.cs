using System.Globalization;

namespace ClusterPortal.Benchmarks.Traffic;

/// <summary>Runs load.c on two sites in alternating rounds.</summary>
/// <param name="Count">Operations in a round.</param>
internal sealed record Load(string Program, string Operation, int Rounds, int Count)
{
    public const int Port = 9000;

    public string[] Arguments(Flow flow, params Site[] sites) =>
    [
        Operation, $"{Rounds}", $"{Count}", flow.Source, flow.Target, flow.Bound ?? flow.Target,
        .. sites.SelectMany(site => (string[])[site.Network.Host(flow.From), site.Network.Host(flow.To)]),
    ];

    /// <summary>Median nanoseconds for an operation, and the median of the rounds' ratios, which cancels CPU drift.</summary>
    public (double Ours, double Theirs, double Ratio) Compare(Site ours, Site theirs, Flow flow)
    {
        var rounds = Tool.Run(Program, Arguments(flow, ours, theirs))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => Array.ConvertAll(line.Split(' '), time => double.Parse(time, CultureInfo.InvariantCulture))).ToList();
        return (Median(round => round[0]), Median(round => round[1]), Median(round => round[0] / round[1]));

        double Median(Func<double[], double> figure) => rounds.Select(figure).Order().ElementAt(rounds.Count / 2);
    }
}

/// <summary>Traffic between two hosts of a <see cref="Site"/>.</summary>
/// <param name="Bound">The server's address, where NAT makes it differ from the target.</param>
internal sealed record Flow(int From, string Source, int To, string Target, string? Bound = null);
