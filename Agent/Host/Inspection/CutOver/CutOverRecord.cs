namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>cut-over.json: what must outlast the agent's restarts.</summary>
internal sealed record CutOverRecord
{
    public bool Observing { get; init; }

    /// <value>A predecessor was seen here at some time.</value>
    public bool HadPredecessor { get; init; }

    /// <value>It observes after a hand-back. A take-over that has failed and was undone does not count.</value>
    public bool HandedBack { get; init; }

    /// <value>This node was on standby when it was last looked at.</value>
    public bool Standby { get; init; }

    /// <value>So were all nodes that may run a group.</value>
    public bool AllStandby { get; init; }

    /// <value>As they were before the take-over. Written before anything is done to them.</value>
    public IReadOnlyList<Predecessor> Retired { get; set; } = [];

    /// <value>What keepalived was master of when it was last asked. Once it is retired, nothing else shows that.</value>
    public IReadOnlyList<string>? Masters { get; init; }

    /// <value>This node put Pacemaker into maintenance mode.</value>
    public bool Maintenance { get; init; }
}
