using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>A problem as a rule finds it, before <see cref="ProblemList"/> links, dates and orders it.</summary>
public sealed record Finding(string Code, ProblemSeverity Severity, SubjectKind Kind, string Subject, Sentence Message, Sentence Remedy)
{
    /// <summary>Of a long list in a sentence.</summary>
    private const int MostNamed = 5;

    public string Key => ClusterProblem.KeyOf(Code, Subject, Item);

    public string? Item { get; init; }

    /// <value>It stands for these subjects too, so a finding that suspects one of them gets this one as its cause.</value>
    public IReadOnlyList<string> OtherSubjects { get; init; } = [];

    public OperationRequest? Action { get; init; }

    /// <value>Null: no report shows when it began.</value>
    public DateTimeOffset? Since { get; init; }

    /// <value>
    /// The keys of the problems that would explain it. Those that do not exist are dropped. A key without an item stands for all items.
    /// </value>
    public IEnumerable<string> Suspects { get; init; } = [];

    /// <value>If it has a cause, its own remedy would not help: it gets that of the first cause.</value>
    public bool EndsWithCause { get; init; }

    public IReadOnlyList<string> Nodes { get; init; } = [];

    public (string Name, string? Value)[] Data { get; init; } = [];

    public static string Names(IEnumerable<string> names) => string.Join(", ", names.Distinct(StringComparer.Ordinal));

    public static string Some(IEnumerable<string> names) => names.Distinct(StringComparer.Ordinal).ToList() is { Count: > MostNamed } all
        ? Names([.. all.Take(MostNamed), "+" + Number(all.Count - MostNamed)])
        : Names(names);

    public static string Number(long value) => value.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>The keys of the problems that take a node out of the cluster.</summary>
    public static IEnumerable<string> Absence(string node) =>
        Keys(node, ProblemCode.NodeLost, ProblemCode.NodePartitioned, ProblemCode.NodeObserving, ProblemCode.NoAgent);

    public static IEnumerable<string> Keys(string subject, params string[] codes) =>
        codes.Select(code => ClusterProblem.KeyOf(code, subject));
}
