namespace ClusterPortal.Client.Shell.Portal;

/// <summary>A node that speaks to its portal with its agent's key. The portal lets it change only its own service state.</summary>
internal sealed record NodeSignIn(string Name, Func<CancellationToken, PortalClient> Connect)
{
    /// <summary>Below /api/. It stands for the cluster that the key belongs to.</summary>
    public const string ClusterPath = "agent";
}
