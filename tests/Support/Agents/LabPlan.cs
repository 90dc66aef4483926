namespace ClusterPortal.Tests.Support;

/// <summary>What a cluster of the lab is like.</summary>
/// <param name="Hosts">The first two may hold the address, the first rather than the second.</param>
public sealed record LabPlan(int Hosts, int KeepaliveMs, int DeadtimeMs)
{
    /// <value>Two hosts with a null-modem cable between them, and no other path.</value>
    public bool Serial { get; init; }

    /// <value>Nothing joins the hosts' heartbeat cables: whoever made the lab carries their frames.</value>
    public bool OpenCables { get; init; }

    /// <value>Each agent's state lies on a disk of its own, which can be filled.</value>
    public bool SmallDisks { get; init; }

    /// <value>The VIP returns to the first host whenever that is a member.</value>
    public bool FailsBack { get; init; }

    /// <value>Put before the agent's command on each host, e.g. env(1) with variables.</value>
    public Func<int, IReadOnlyList<string>> Wrapper { get; init; } = _ => [];
}
