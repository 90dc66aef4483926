namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// An import of the files that a cluster's agents collect on their nodes. The members are those of <see cref="ImportRequest"/>.
/// </summary>
/// <param name="Timing">file: keep the timing of the files. default: use the product's.</param>
/// <param name="AcceptSplitRisk">Accepts that two nodes without a third vote may both serve in a partition.</param>
/// <param name="Voters">Real servers that run an agent and vote.</param>
/// <param name="Answers">Values that the files lack, by the key of the report's question.</param>
public sealed record CollectRequest(
    string Timing = "file", bool AcceptSplitRisk = false, IReadOnlyList<ImportVoter>? Voters = null,
    IReadOnlyDictionary<string, string>? Answers = null);
