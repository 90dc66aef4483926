using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status.Changes;

public enum FindingKind
{
    /// <summary>Not served yet, but a start, stop or check is under way, which ends within its own timeout.</summary>
    Pending,

    /// <summary>
    /// An altered group is down although its owner did not have the revision. It may be unable to start until all nodes have the same one.
    /// </summary>
    Stalled,

    /// <summary>Harm if it lasts.</summary>
    Suspect,

    /// <summary>Harm that waiting does not end.</summary>
    Certain,
}

/// <summary>What a finding costs. A rollout's policy says which losses undo its change.</summary>
public enum Loss
{
    /// <summary>Something that the revision declares does not work.</summary>
    Goal,

    /// <summary>Clients are served, but would not be after the next failure.</summary>
    Failover,

    /// <summary>Clients have lost something that they had, and whose stop no plan has announced.</summary>
    Service,
}

public sealed record HarmFinding(FindingKind Kind, Sentence Text, Loss Loss = Loss.Goal)
{
    /// <value>The group is down after a failure of its own.</value>
    public bool FollowsFailure { get; init; }

    public static HarmFinding Certain(Sentence text) => new(FindingKind.Certain, text);

    public static HarmFinding Suspect(Sentence text) => new(FindingKind.Suspect, text);

    public static HarmFinding? Gravest(IReadOnlyList<HarmFinding> findings)
    {
        var gravest = findings.MaxBy(finding => finding.Kind);
        var isStalled = findings.Any(finding => finding.Kind == FindingKind.Stalled);
        return gravest?.Kind == FindingKind.Suspect && isStalled ? Certain(gravest.Text) : gravest;
    }
}
