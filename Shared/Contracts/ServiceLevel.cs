namespace ClusterPortal.Shared.Contracts;

/// <summary>What is known of a group's clients at one moment, the worst first.</summary>
public enum ServiceLevel
{
    Down,

    /// <summary>No test has failed, but no node ran the group.</summary>
    EstimatedDown,

    /// <summary>Some requests or some observers get no answer.</summary>
    Partial,
    Unmeasured,

    /// <summary>The address or port answers, but no frequent test reaches the service.</summary>
    Reachable,
    Served,
}
