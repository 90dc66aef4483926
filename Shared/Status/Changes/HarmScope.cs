namespace ClusterPortal.Shared.Status.Changes;

/// <summary>How far a revision has got. A plain change has one stage, with all nodes.</summary>
/// <param name="Released">The nodes that have been given the revision.</param>
/// <param name="IsLast">All nodes have been given it. Until then the groups run as the previous revision declares.</param>
/// <param name="Age">Of the stage. An older failure is one of the previous revision, or has been judged.</param>
public sealed record HarmScope(Alterations Altered, IReadOnlySet<string> Released, bool IsLast, TimeSpan Age)
{
    /// <value>The released nodes have other heartbeat paths than their peers, so they are expected to lose those.</value>
    public bool IsCutOff { get; init; }

    public bool MayReplacePaths { get; init; }
}
