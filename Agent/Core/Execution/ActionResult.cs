using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>How a start or stop ended.</summary>
public sealed record ActionResult
{
    private ActionResult()
    {
    }

    public static ActionResult Done { get; } = new();

    /// <value>Null after a success.</value>
    public Sentence? Failure { get; private init; }

    public bool Ok => Failure is null;

    /// <value>It failed before it could change anything, because this node cannot run the resource.</value>
    public bool DidNothing { get; init; }

    /// <value>Repeating this stop would only hold up the fencing that follows its failure.</value>
    public bool IsFinal { get; init; }

    /// <value>Its processes that outlived SIGKILL.</value>
    public IReadOnlyList<string> Survivors { get; init; } = [];

    public static ActionResult Failed(Sentence why) => new() { Failure = why };

    /// <param name="failure">Null for a success.</param>
    public static ActionResult Of(Sentence? failure) => failure is null ? Done : Failed(failure);
}
