namespace ClusterPortal.Shared.Contracts;

/// <summary>An action of an OCF or fence agent.</summary>
public sealed record AgentAction(string Name, int? TimeoutMs)
{
    /// <value>It must run on the node that it concerns.</value>
    public bool OnTarget { get; init; }

    /// <value>Of a fence agent's <c>on</c>: it restores a running node's access.</value>
    public bool Automatic { get; init; }
}
