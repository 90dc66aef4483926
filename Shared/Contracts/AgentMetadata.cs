namespace ClusterPortal.Shared.Contracts;

/// <summary>What an OCF or fence agent says about itself. Its texts are the agent's own, in English.</summary>
public sealed record AgentMetadata(string Summary, IReadOnlyList<AgentParameter> Parameters, IReadOnlyList<AgentAction> Actions)
{
    public bool Has(string action) => Actions.Any(a => a.Name == action);

    /// <summary>The time limit that the agent recommends; the shortest where it lists the action more than once.</summary>
    public int? TimeoutMs(string action) => Actions.Where(a => a.Name == action).Min(a => a.TimeoutMs);
}
