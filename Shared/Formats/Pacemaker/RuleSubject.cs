namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>What a rule is evaluated for.</summary>
internal sealed record RuleSubject
{
    public static readonly RuleSubject None = new();

    /// <value>The attributes of a node; null where no node is meant.</value>
    public IReadOnlyDictionary<string, string>? Attributes { get; init; }

    /// <value>Whether the configuration tells an attribute's values. Agents set the others while the cluster runs.</value>
    public Func<string, bool> IsKnown { get; init; } = _ => false;

    public CibAgent? Agent { get; init; }

    public (string Name, int IntervalMs)? Operation { get; init; }

    /// <value>A parameter or meta attribute of the resource, by its source and name.</value>
    public Func<string, string, string?> ValueOf { get; init; } = (_, _) => null;
}
