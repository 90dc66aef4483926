namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>A node or member of corosync.conf.</summary>
internal sealed record CorosyncNode(Place Place)
{
    public string? Id { get; init; }

    public string? Name { get; init; }

    public int Votes { get; init; } = 1;

    /// <value>Its address or host name, by the number of the ring or link.</value>
    public SortedDictionary<int, string> Rings { get; } = [];

    public string? Host => Rings.Values.FirstOrDefault();
}
