using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>What a node does to a group that it reports as starting. The cases below are all that there are.</summary>
public abstract record GroupChange
{
    private GroupChange()
    {
    }

    /// <summary>The restart in place that this change is, or has to finish.</summary>
    internal Restart? OpenRestart => this as Restart ?? (this as Resize)?.Interrupts;

    /// <summary>A change by which the node acquires resources, so it needs a lease and, except for a clone, an order.</summary>
    public abstract record Acquire : GroupChange
    {
        private protected Acquire(IReadOnlyList<Resource> resources, Instant leaseEnd) => (Resources, LeaseEnd) = (resources, leaseEnd);

        /// <summary>All of the group, as of the decision: a newer revision may have arrived since.</summary>
        public IReadOnlyList<Resource> Resources { get; }

        public Instant LeaseEnd { get; }
    }

    /// <summary>All resources start.</summary>
    public sealed record Start(IReadOnlyList<Resource> Resources, Instant LeaseEnd) : Acquire(Resources, LeaseEnd);

    /// <summary>A hold or an earlier incarnation left the services running, so only the other resources start.</summary>
    public sealed record Resume(IReadOnlyList<Resource> Resources, Instant LeaseEnd) : Acquire(Resources, LeaseEnd);

    /// <summary>The group has the first <paramref name="Keeps"/> resources already, and those after them start.</summary>
    public sealed record Append(int Keeps, IReadOnlyList<Resource> Resources, Instant LeaseEnd) : Acquire(Resources, LeaseEnd);

    /// <summary>The resources from this position on stop and start again. Those before it keep running.</summary>
    /// <param name="PassesOn">Other groups restart with this one.</param>
    public sealed record Restart(int From, bool PassesOn = false) : GroupChange;

    /// <summary>
    /// The group is to run so many of its resources. Those beyond stop and leave it, and missing ones start. This may overtake any other
    /// change, and retries one that is blocked.
    /// </summary>
    /// <param name="Interrupts">The restart that it has overtaken.</param>
    public sealed record Resize(int To, Restart? Interrupts = null) : GroupChange
    {
        /// <summary>The resources first take this order, by their present positions. No other change may be under way.</summary>
        public IReadOnlyList<int>? Order { get; init; }
    }
}
