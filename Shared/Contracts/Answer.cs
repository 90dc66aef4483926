namespace ClusterPortal.Shared.Contracts;

/// <summary>What was asked for, or why not.</summary>
public sealed record Answer<T>(T? Value, PortalError? Error)
{
    public bool Ok => Error is null;
}

/// <param name="Code">Stable word: forbidden, not-found, invalid, precondition-failed, conflict, unreachable, database-away.</param>
/// <param name="Message">In English.</param>
/// <param name="Problems">For invalid.</param>
/// <param name="Theirs">For precondition-failed: what others have changed since.</param>
public sealed record PortalError(string Code, string Message, IReadOnlyList<ValidationProblem>? Problems = null,
    IReadOnlyList<TopologyChange>? Theirs = null)
{
    /// <value>The message, to be told in other languages; null where it came as text.</value>
    public Sentence? Said { get; init; }

    public static PortalError Of(string code, Sentence said, IReadOnlyList<ValidationProblem>? problems = null,
        IReadOnlyList<TopologyChange>? theirs = null)
    {
        return new PortalError(code, Sentence.Text(said), problems, theirs) { Said = said };
    }
}

/// <summary>The reasons why something is not done, as words that never change.</summary>
public static class Codes
{
    public const string Forbidden = "forbidden";
    public const string NotFound = "not-found";
    public const string Invalid = "invalid";
    public const string PreconditionFailed = "precondition-failed";
    public const string PreconditionRequired = "precondition-required";
    public const string Conflict = "conflict";
    public const string ImpactNotAllowed = "impact-not-allowed";
    public const string Unreachable = "unreachable";
    public const string DatabaseAway = "database-away";
    public const string DatabaseFull = "database-full";
    public const string CommitUnknown = "commit-unknown";
    public const string Refused = "refused";
}

/// <summary>Short ways to say what came of something.</summary>
public static class Answers
{
    public static Answer<T> Ok<T>(T value) => new(value, null);

    public static Answer<T> Not<T>(string code, Sentence message, IReadOnlyList<ValidationProblem>? problems = null) => new(default, PortalError.Of(code, message, problems));

    public static Answer<T> NoCluster<T>(string cluster) => Not<T>(Codes.NotFound, $"There is no cluster \"{cluster}\".");

    public static Answer<T> Invalid<T>(IReadOnlyList<ValidationProblem> problems) =>
        Not<T>(Codes.Invalid, $"The topology is not valid: {Sentence.Join(problems.Where(p => p.Severity == "error").Select(p => p.Said ?? $"{p.Message}").Take(3))}", problems);

    public static Answer<T> Invalid<T>(string pointer, string code, Sentence message) =>
        Not<T>(Codes.Invalid, message, [ValidationProblem.Of(pointer, code, message)]);

    public static Answer<TTo> As<TFrom, TTo>(this Answer<TFrom> answer, Func<TFrom, TTo> map)
    {
        return answer.Error is { } error ? new(default, error) : new(map(answer.Value!), null);
    }
}
