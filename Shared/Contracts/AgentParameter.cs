namespace ClusterPortal.Shared.Contracts;

/// <summary>A parameter of an OCF or fence agent.</summary>
/// <param name="Type">string, integer, second, boolean or select.</param>
/// <param name="Choices">For select.</param>
public sealed record AgentParameter(string Name, string Type, string Summary, IReadOnlyList<string> Choices)
{
    public bool Required { get; init; }

    public string? Default { get; init; }

    public bool Deprecated { get; init; }

    /// <value>Its older name, which the agent still accepts.</value>
    public string? Replaces { get; init; }
}
