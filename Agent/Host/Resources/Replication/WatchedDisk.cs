using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;

namespace ClusterPortal.Agent.Host.Resources.Replication;

/// <summary>A replicated disk of which this node may run a copy, and what DRBD last showed of it.</summary>
internal sealed class WatchedDisk(ReplicatedDisk declared)
{
    /// <summary>Every start, stop and failover passes through the states that are problems if they last.</summary>
    private static readonly TimeSpan Transient = TimeSpan.FromSeconds(3);

    private (string? Code, Instant Since) _seen;
    private volatile DrbdStatus? _drbd;
    private volatile string? _problem;

    public ReplicatedDisk Declared { get; set; } = declared;

    public DrbdReader Reader { get; } = ReaderOf(declared);

    public DrbdStatus? Drbd => _drbd;

    /// <value>A warning's code.</value>
    public string? Problem => _problem;

    public static DrbdReader ReaderOf(ReplicatedDisk disk) => new(disk.Name, disk.Resource.Parameters.GetValueOrDefault("drbdconf"));

    /// <summary>Only the watch's thread calls this.</summary>
    public void Note(DrbdStatus? drbd)
    {
        var code = ReplicaProblems.CodeOf(_drbd = drbd);
        if (code != _seen.Code)
            _seen = (code, LeaseClock.Now);
        if (code is null || LeaseClock.Now >= _seen.Since + Transient)
            _problem = code;
    }
}
