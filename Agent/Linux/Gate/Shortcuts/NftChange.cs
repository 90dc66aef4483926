namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>What a transaction does before it writes the lease.</summary>
internal enum NftChange
{
    /// <summary>Fails if the timeout has run out, so a process that wakes late opens nothing with it.</summary>
    Renew,

    /// <summary>Removes the lease and all that the open sets list.</summary>
    Start,

    /// <summary>Removes the lease. The open sets list the right VIPs already.</summary>
    StartStaged,

    /// <summary>Replaces both tables.</summary>
    Rewrite,
}
