namespace ClusterPortal.Shared.CutOver;

/// <summary>A setting in which a node's files and a topology differ.</summary>
/// <param name="Setting">Like a JSON pointer, with the names that the files use.</param>
/// <param name="Value">What the files say; null: nothing. It may hold a secret, so it is never shown.</param>
internal sealed record FileDifference(string Node, string Setting, string? Value)
{
    /// <value>What the files and the topology say, if both are numbers or switches, which hold no secret.</value>
    public (string InFiles, string InTopology)? Shown { get; init; }

    public bool IsAmong(IEnumerable<FileDifference> others) =>
        others.Any(other => other.Node == Node && (Holds(other) || other.Holds(this)));

    public bool Holds(FileDifference part) => (part.Setting + "/").StartsWith(Setting + "/", StringComparison.Ordinal);
}
