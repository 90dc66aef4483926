using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>This incarnation, and what its heartbeats report about the node itself.</summary>
internal sealed class LocalNode(NodeStart start, Instant started)
{
    public ulong Incarnation { get; } = start.Incarnation;

    public Instant Started { get; } = started;

    public bool HasWatchdog { get; } = start.Watchdog > TimeSpan.Zero;

    /// <summary>Set by an operator, by <c>onFail: standby</c> or by a shutdown. The topology has a flag of its own.</summary>
    public bool StandbyRequested { get; set; } = start.Standby;

    /// <summary>The resource whose <c>onFail</c> is the only reason for the standby, as it was declared when it failed.</summary>
    public Resource? StandbyCause { get; set; }

    /// <summary>See <see cref="Dismissal"/>.</summary>
    public bool Dismissed { get; set; }

    /// <summary>No group is placed here. A dismissed node reports this too, so that a coordinator passes it over.</summary>
    public bool Standby => StandbyRequested || Dismissed;

    /// <inheritdoc cref="Heartbeat.LongestStop"/>
    public TimeSpan LongestStop { get; set; }

    public short PingScore { get; set; }

    /// <summary>The ping group of the quorum policy answers here.</summary>
    public bool ReachesPing { get; set; } = true;
}
