using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Where a group stands on this node. The cases below are all that there are, and each has the data that only it needs.</summary>
internal abstract record GroupPhase
{
    private GroupPhase(GroupState state) => State = state;

    /// <summary>What heartbeats and the status say. Three phases share <see cref="GroupState.Starting"/>.</summary>
    public GroupState State { get; }

    /// <summary>Proven stopped.</summary>
    public sealed record Stopped() : GroupPhase(GroupState.Stopped);

    /// <summary>Proven stopped, after a failure.</summary>
    public sealed record Failed() : GroupPhase(GroupState.Failed);

    /// <summary>A hold or an earlier incarnation left its services running. Its addresses wait for an order.</summary>
    public sealed record LeftRunning() : GroupPhase(GroupState.Starting);

    /// <summary>This node is the target of a live migration, and nothing runs here yet.</summary>
    public sealed record AwaitingMigration() : GroupPhase(GroupState.Starting);

    /// <summary>A phase in which resources may be established.</summary>
    public abstract record Active : GroupPhase
    {
        private protected Active(GroupState state, EstablishedResources established)
            : base(state) => Established = established;

        public EstablishedResources Established { get; init; }
    }

    /// <summary>The driver carries a change out.</summary>
    public sealed record Changing(GroupChange Change, EstablishedResources Established) : Active(GroupState.Starting, Established)
    {
        /// <summary>An established resource has failed. That is reported only once, so it waits for the result of the change.</summary>
        public GroupFailure? FailedMeanwhile { get; init; }
    }

    public sealed record Running(EstablishedResources Established) : Active(GroupState.Started, Established);

    /// <param name="Deferred">Not null: the stop is not carried out until the groups that need this one have stopped.</param>
    /// <param name="Foreign">Found in an unknown state, and not started by an agent since the boot. Fencing would not change that.</param>
    public sealed record Stopping(StopReason? Deferred, bool Foreign) : GroupPhase(GroupState.Stopping);

    /// <summary>A stop has failed, or a resource with <c>onFail: block</c> has.</summary>
    /// <param name="Interrupted">The change that the failed stop was part of.</param>
    /// <param name="Foreign">As in <see cref="Stopping"/>.</param>
    public sealed record Blocked(BlockedPart Part, GroupChange? Interrupted, EstablishedResources Established, bool Foreign = false)
        : Active(GroupState.Blocked, Established);
}

internal enum BlockedPart
{
    /// <summary>Nothing is left that the end of the lease would have to stop.</summary>
    Whole,

    /// <summary>Other resources still run, so the end of the lease must stop the group.</summary>
    Within,

    /// <summary>The resource is beyond the established ones, which stay in service until the lease ends.</summary>
    End,
}

/// <summary>The first resources of a group, which have completed a start and are to stay.</summary>
/// <param name="Count">The others are being appended or removed, or have failed to start. They count as held all the same.</param>
/// <param name="FailedAppend">The appended resource that does not start. A failure of the group would stop what serves.</param>
internal readonly record struct EstablishedResources(int Count, AppendFailure? FailedAppend = null);
