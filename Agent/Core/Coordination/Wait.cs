using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>What keeps a group from running as planned. docs/problems.md describes each reason.</summary>
internal enum WaitReason
{
    None,
    Reports,
    Copy,
    Start,
    StopElsewhere,
    Migration,
    Conditions,

    /// <summary>The lease grants to a node outside the view have not expired.</summary>
    Grants,

    /// <summary>See <see cref="Listening"/>.</summary>
    Link,
    Watchdog,
    Fencing,
    Cleanup,
    Maintenance,
    Dependency,
    Dependents,
    Apart,
    Revision,
    NoCandidate,
    Quorum,
}

/// <param name="On">The node or group that is waited for.</param>
/// <param name="NeedsOperator">Nothing but an operator's confirmation that the node is off is known to end the wait.</param>
internal sealed record Wait(WaitReason Reason, string? On = null, bool NeedsOperator = false)
{
    public static readonly Wait None = new(WaitReason.None);

    /// <summary>When time alone ends the wait; null: not known.</summary>
    public Instant? Until { get; init; }

    /// <summary>Without a candidate: where the group's data is, if that rules nodes out.</summary>
    public CopyShortage? Copies { get; init; }

    public bool IsNone => Reason == WaitReason.None;

    /// <summary>As in reports and events.</summary>
    public string? Code => Reason switch
    {
        WaitReason.None => null,
        WaitReason.Reports => "reports",
        WaitReason.Copy => "copy",
        WaitReason.Start => "start",
        WaitReason.StopElsewhere => "stop-elsewhere",
        WaitReason.Migration => "migration",
        WaitReason.Conditions => "conditions",
        WaitReason.Grants => "promises",
        WaitReason.Link => "link",
        WaitReason.Watchdog => "watchdog",
        WaitReason.Fencing => "fencing",
        WaitReason.Cleanup => "cleanup",
        WaitReason.Maintenance => "maintenance",
        WaitReason.Dependency => "dependency",
        WaitReason.Dependents => "dependents",
        WaitReason.Apart => "apart",
        WaitReason.Revision => "revision",
        WaitReason.NoCandidate => "no-candidate",
        WaitReason.Quorum => "quorum",
        _ => throw new InvalidOperationException($"The wait reason {Reason} has no code."),
    };
}
