namespace ClusterPortal.Shared.Contracts;

/// <summary>What an observing agent sees of the software that runs the cluster, beyond the addresses and the table in its report.</summary>
public sealed record WatchReport
{
    /// <value>
    /// The groups with VIPs: started if the node has one of them. They are not among the report's own groups, which the agent runs itself.
    /// </value>
    public IReadOnlyList<GroupReport> Groups { get; init; } = [];

    /// <value>The groups of which a VIP came or left so lately that a failover may be under way.</value>
    public IReadOnlyList<string> Changing { get; init; } = [];

    /// <value>The VIPs that the node has had since its agent started, and no longer has.</value>
    public IReadOnlyList<string> FormerAddresses { get; init; } = [];

    /// <value>Those of them whose clients' packets still arrive at this node, which drops them; null: none.</value>
    public IReadOnlyList<string>? Misdirected { get; init; }

    /// <value>Why that software would not take over on this node; null: no reason is known.</value>
    public string? Fault { get; init; }

    /// <value>True if the fault is only that the state of that software cannot be learnt. Agents before 0.8.0 do not tell.</value>
    public bool? StateUnknown { get; init; }

    public KeyedMessage? KeyedFault { get => KeyedText.Of(Fault); init => Fault = KeyedText.Link(Fault, value); }

    /// <value>True if a hand-back has returned the node to that software. Agents before 0.8.0 do not tell.</value>
    public bool? HandedBack { get; init; }

    /// <value>The settings in keepalived's files that must be the same on all nodes; at most 100.</value>
    public IReadOnlyList<FileSetting> Settings { get; init; } = [];
}
