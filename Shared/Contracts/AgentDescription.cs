namespace ClusterPortal.Shared.Contracts;

/// <summary>A node's answer about one OCF or fence agent.</summary>
/// <param name="Metadata">Null if the agent is not installed, or prints none that can be read.</param>
public sealed record AgentDescription(bool Installed, AgentMetadata? Metadata)
{
    /// <summary>The verb of the command that asks for it.</summary>
    public const string Verb = "describe-agent";
}
