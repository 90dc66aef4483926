namespace ClusterPortal.Shared.Contracts;

/// <summary>An agent's answer to one of <see cref="CutOverStep"/>.</summary>
/// <param name="Report">Null: the step is still under way. Ask for the same step again.</param>
public sealed record CutOverAnswer(CutOverReport? Report)
{
    /// <value>The revision that the agent holds.</value>
    public long Revision { get; init; }

    /// <value>The nodes that it exchanges heartbeats with.</value>
    public IReadOnlyList<string> Peers { get; init; } = [];

    /// <value>
    /// For <see cref="CutOverStep.Collect"/>, each named by its absolute path. They hold secrets.
    /// For <see cref="CutOverStep.Rehearse"/>, the lines about keepalived in the conditions' scripts.
    /// </value>
    public IReadOnlyList<ImportFile> Files { get; init; } = [];

    /// <value>For <see cref="CutOverStep.Rehearse"/>: the results for each group that the node may run.</value>
    public IReadOnlyDictionary<string, IReadOnlyList<ConditionReport>>? Conditions { get; init; }
}
