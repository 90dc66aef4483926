using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Collects broken rules.</summary>
internal sealed class Findings(ClusterTopology topology)
{
    private readonly List<ValidationProblem> _problems = [];
    private int _errors;

    public TopologyIndex Index { get; } = new(topology);

    public bool HasErrors => _errors > 0;

    /// <value>Whether the cluster already has a value that earlier releases accepted, and that is refused when it is new.</value>
    public Func<string, bool> IsStored { get; set; } = _ => true;

    /// <value>Whether the stored cluster already breaks a rule that earlier releases lacked. Always, unless a change is checked.</value>
    public Func<Func<ClusterTopology, bool>, bool> StoredHas { get; set; } = _ => true;

    /// <value>Null unless a change is checked.</value>
    public NewSettings? NewSettings { get; set; }

    /// <summary>Runs rules until they end, have found as many errors as are shown, or find the cluster too large.</summary>
    public static IReadOnlyList<ValidationProblem> Of(ClusterTopology topology, Action<Findings> rules)
    {
        var findings = new Findings(topology);
        try
        {
            rules(findings);
        }
        catch (OperationCanceledException) when (findings._errors > 0)
        {
            // Thrown by Error: rules compare lists with each other, which takes hours in a document far beyond the limits.
        }
        return ProblemLimits.First(findings._problems);
    }

    public void Error(string pointer, string code, Sentence message)
    {
        _problems.Add(ProblemLimits.Shortened(ValidationProblem.Of(pointer, code, message)));
        if (++_errors == ProblemLimits.Most || code is "too-many-nodes" or "too-many-groups" or "too-many-conditions")
            throw new OperationCanceledException();
    }

    public void Warning(string pointer, string code, Sentence message)
    {
        if (_problems.Count < ProblemLimits.Most)
            _problems.Add(ProblemLimits.Shortened(ValidationProblem.Of(pointer, code, message, "warning")));
    }

    /// <summary>A number must lie in a range.</summary>
    /// <param name="unit">Behind the numbers in the message, e.g. <c> ms</c>.</param>
    public void Range(string pointer, long value, long least, long most, string unit = "")
    {
        if (value < least || value > most)
            Error(pointer, "out-of-range", $"{Last(pointer)} must be from {least} to {most}{unit}; it is {value}.");
    }

    /// <summary>A name must be that of something that exists.</summary>
    public void Known(string pointer, string name, IEnumerable<string> known, Sentence what)
    {
        if (!(known is IReadOnlySet<string> set ? set.Contains(name) : known.Contains(name, StringComparer.Ordinal)))
            Error(pointer, "unknown-" + what.ToString().Replace(' ', '-'), $"There is no {what} {name}.");
    }

    /// <summary>A misspelt name would leave the secret in plain view.</summary>
    public void SecretParameters(string owner, IReadOnlyList<string>? marked, IReadOnlyDictionary<string, string> parameters)
    {
        foreach (var (i, name) in (marked ?? []).Index().Where(m => !parameters.ContainsKey(m.Item)))
            Error($"{owner}/secretParameters/{i}", "unknown-parameter", $"{name} is marked as secret, but no parameter has that name.");
    }

    private static string Last(string pointer) => pointer[(pointer.LastIndexOf('/') + 1)..];
}
