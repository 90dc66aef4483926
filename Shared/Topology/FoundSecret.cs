namespace ClusterPortal.Shared.Topology;

/// <summary>A secret in a topology.</summary>
/// <param name="Place">The JSON pointer of the field that holds it.</param>
/// <param name="Key">Identifies it across revisions, by names instead of positions. One command may repeat a key.</param>
/// <param name="Alias">A second way to find it: a real server by its address, a notify hook by its event. Otherwise the key.</param>
public readonly record struct FoundSecret(string Place, string Key, string Alias, string Value)
{
    public override string ToString() => Place;
}
