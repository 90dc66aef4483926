namespace ClusterPortal.Shared.Contracts;

/// <summary>Whether a cluster would survive the loss of any one node or heartbeat path, by the agents' own decisions.</summary>
/// <param name="Word">The result: survives, at-risk, not-running, incomplete or no-groups.</param>
/// <param name="Failures">How many single failures there are.</param>
/// <param name="Checked">How many of them were simulated to their end; fewer in a very large cluster.</param>
/// <param name="Risks">The failures that it would not survive.</param>
public sealed record FailoverReadiness(string Word, int Failures, int Checked, IReadOnlyList<ReadinessRisk> Risks)
{
    public const string Survives = "survives";
    public const string AtRisk = "at-risk";

    /// <summary>No failure would make it worse, but some group is down already.</summary>
    public const string NotRunning = "not-running";

    /// <summary>No risk was found, but not every failure was simulated.</summary>
    public const string Incomplete = "incomplete";

    /// <summary>The cluster has no enabled group.</summary>
    public const string NoGroups = "no-groups";

    /// <value>Enabled groups that run nowhere even without a failure.</value>
    public IReadOnlyList<string> Stopped { get; init; } = [];

    /// <value>No agent reports, so every node and path is assumed to work.</value>
    public bool FromTopologyOnly { get; init; }

    /// <value>The cluster has changed since, and a new result is due.</value>
    public bool Outdated { get; init; }

    /// <value>How reassuring the result is: good, warn or unknown.</value>
    public string Grade => this switch
    {
        { Outdated: true } => "unknown",
        { Word: AtRisk } => "warn",
        { Word: Survives, FromTopologyOnly: false } => "good",
        _ => "unknown",
    };
}
