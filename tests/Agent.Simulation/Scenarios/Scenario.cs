using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>
/// A file of three parts: what it shows, the cluster and what happens to it, and beneath a line of dashes what the operator saw.
/// </summary>
internal sealed partial class Scenario
{
    private const string Cut = "---- what the operator saw ----";

    /// <summary>Words must agree, moments to half a second: a protocol that speaks a packet more tells the same story.</summary>
    private const double Tolerance = 0.5;

    private readonly string[] _script;
    private readonly string[] _golden;

    public Scenario(string text)
    {
        var parts = text.Split(Cut, 2);
        _script = parts[0].TrimEnd().Split('\n');
        _golden = parts.Length > 1 ? parts[1].Trim('\n').Split('\n') : [];
    }

    /// <value>What it shows, and the cluster as it is declared.</value>
    public string Cluster => string.Join('\n', _script.TakeWhile((line, i) => i < 2 || line.Length > 0));

    /// <value>The cluster as it was left; null: the declarations were not understood.</value>
    public Stage? Stage { get; private set; }

    /// <value>Gets the cluster before anything happens to it.</value>
    public Action<Cluster>? Watch { get; init; }

    /// <value>The last line was an expectation.</value>
    public bool Expected { get; private set; }

    /// <value>How often each thing was made to happen, by its sentence.</value>
    public SortedDictionary<string, int> Happened { get; } = new(StringComparer.Ordinal);

    /// <summary>What the operator saw, or an exception that names the line that did not hold.</summary>
    public IReadOnlyList<string> Play()
    {
        var log = new OperatorLog();
        Tell(log, trace: null, packets: false);
        return log.Lines;
    }

    /// <param name="trace">Gets what every machine does, line by line.</param>
    /// <param name="packets">And every packet.</param>
    public void Tell(OperatorLog log, TextWriter? trace, bool packets)
    {
        var declared = new Declarations();
        Stage? stage = null;
        for (var i = 1; i < _script.Length; i++)
        {
            var line = _script[i].Trim();
            if (line.Length == 0 || line.StartsWith('#'))
                continue;
            try
            {
                if (stage is null && declared.Take(line))
                    continue;
                if (stage is null)
                {
                    stage = new Stage(declared, log, trace, packets);
                    Stage = stage;
                    Watch?.Invoke(stage.Cluster);
                }

                Expected = line.StartsWith("expect ", StringComparison.Ordinal);
                if (Expected ? !Expectations.Check(stage, line["expect ".Length..]) : !Act(stage, log, line))
                    throw new FormatException("nobody knows this sentence");
            }
            catch (Exception broken) when (broken is InvariantException or FormatException or ArgumentException)
            {
                throw new InvariantException($"{string.Join('\n', log.Lines)}\nline {i + 1}: {line}\n{broken.Message}".TrimStart('\n'))
                {
                    IsSplit = broken is InvariantException { IsSplit: true },
                };
            }
        }
    }

    private bool Act(Stage stage, OperatorLog log, string line)
    {
        log.Command(line);
        if (Actions.Do(stage, line) is not { } sentence)
            return false;
        if (!sentence.StartsWith("after ", StringComparison.Ordinal))
            Happened[sentence] = Happened.GetValueOrDefault(sentence) + 1;
        return true;
    }

    /// <summary>Declarations and actions, without the expectations.</summary>
    public IEnumerable<string> Sentences() => _script.Skip(1).Select(line => line.Trim())
        .Where(line => line.Length > 0 && line[0] != '#' && !line.StartsWith("expect ", StringComparison.Ordinal));

    /// <summary>The same events in a cluster that something else befalls too, whatever a story expects of them; then all is made well again.</summary>
    /// <returns>The groups that run in the end.</returns>
    public IReadOnlyList<string> PlayDisturbed(Action<Cluster> disturb)
    {
        var declared = new Declarations();
        Stage? stage = null;
        foreach (var line in Sentences())
        {
            if (stage is null && declared.Take(line))
                continue;
            if (stage is null)
                disturb((stage = new Stage(declared, new OperatorLog { Muted = true }, trace: null, packets: false)).Cluster);
            try
            {
                Actions.Do(stage, line);
            }
            catch (FormatException)
            {
                // Told to an agent that does not run just then.
            }
        }

        return stage!.Recover();
    }

    /// <summary>Null when the log tells the expected story, else the first difference.</summary>
    public string? Differs(IReadOnlyList<string> log)
    {
        for (var i = 0; i < Math.Max(log.Count, _golden.Length); i++)
        {
            var (expected, seen) = (i < _golden.Length ? _golden[i] : "(nothing more)", i < log.Count ? log[i] : "(nothing more)");
            if (!Alike(expected, seen))
                return $"expected: {expected}\n    seen: {seen}";
        }

        return null;
    }

    public string With(IReadOnlyList<string> log) => $"{string.Join('\n', _script)}\n\n{Cut}\n{string.Join('\n', log)}\n";

    private static bool Alike(string expected, string seen)
    {
        var (a, b) = (Moment().Match(expected), Moment().Match(seen));
        if (!a.Success || !b.Success)
            return expected == seen;
        return Math.Abs(Seconds(a) - Seconds(b)) <= Tolerance && expected[a.Length..] == seen[b.Length..];
    }

    private static double Seconds(Match match) => double.Parse(match.Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^ *\d+\.\d", RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Moment();
}
