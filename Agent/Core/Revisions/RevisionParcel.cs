namespace ClusterPortal.Agent.Core.Revisions;

/// <summary>A signed revision as members hand it on. The driver packs and unpacks the bytes.</summary>
/// <param name="Hash">The first eight bytes of the revision's hash, as heartbeats carry it.</param>
public sealed record RevisionParcel(long Number, ulong Hash, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>Compressed. Ten thousand real servers take about 300 kB.</summary>
    public const int Longest = 4 * 1024 * 1024;

    /// <value>The members sign revisions themselves, so histories can fork, and there is no portal to wait for.</value>
    public bool IsStandalone { get; init; }
}
