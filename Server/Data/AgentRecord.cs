namespace ClusterPortal.Server.Data;

/// <summary>An enrolled agent that is not revoked.</summary>
/// <param name="Kind">agent or probe.</param>
/// <param name="PublicKey">SubjectPublicKeyInfo, base64.</param>
public sealed record AgentRecord(Guid Id, Guid ClusterId, string Node, string Kind, string PublicKey)
{
    public DateTimeOffset EnrolledAt { get; init; }

    public bool IsProbe => Kind == AgentKinds.Probe;
}

public static class AgentKinds
{
    public const string Agent = "agent";

    /// <summary>Measures from a client's place; no member of the cluster.</summary>
    public const string Probe = "probe";

    /// <summary>Only of tokens: lets a node bring its running cluster to this portal.</summary>
    public const string Adopt = "adopt";

    /// <summary>Only of tokens: lets a machine add itself to a cluster that other software runs, to be watched.</summary>
    public const string Watch = "watch";

    /// <summary>Such a token names its cluster, which may not exist yet. An admin of only some clusters cannot create one.</summary>
    public static bool MayCreateCluster(string kind) => kind is Adopt or Watch;
}
