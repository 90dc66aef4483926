namespace ClusterPortal.Server.Data;

/// <summary>What a new enrolment token is good for.</summary>
/// <param name="Kind">One of <see cref="AgentKinds"/>.</param>
public sealed record EnrolmentTerms(string Cluster, string Kind, int Minutes)
{
    /// <value>Only this node may use it; null: any.</value>
    public string? Node { get; init; }

    /// <inheritdoc cref="EnrollmentTokenRow.Machines"/>
    public int? Machines { get; init; }
}
