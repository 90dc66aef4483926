namespace ClusterPortal.Shared.Remedies;

/// <summary>The way back for a running cluster that the portal has lost or deleted.</summary>
public static class AdoptionCommand
{
    public static string For(string cluster, string node) =>
        $"clusterportal create adoption-command {cluster} {node} --secret-file adopt-{node}.sh";
}
