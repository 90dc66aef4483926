namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>What keeps a group from being as planned.</summary>
/// <param name="For">A word of docs/placement.md; null: nothing.</param>
/// <param name="On">The node or group.</param>
/// <param name="NeedsFencing">Only a person's word that the node is off ends it.</param>
internal sealed record Wait(string? For, string? On = null, bool NeedsFencing = false)
{
    public static readonly Wait None = new((string?)null);
}
