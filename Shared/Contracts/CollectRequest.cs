namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// An import of the files that a cluster's agents collect on their nodes. The members are those of <see cref="ImportRequest"/>.
/// </summary>
public sealed record CollectRequest(
    string Timing = "file", bool AcceptSplitRisk = false, IReadOnlyList<ImportVoter>? Voters = null,
    IReadOnlyDictionary<string, string>? Answers = null);
