namespace ClusterPortal.Shared.Contracts;

/// <summary>A time in which new alerts are not sent.</summary>
/// <param name="Node">Null: the whole cluster.</param>
public sealed record AlertSilence(string? Node, DateTimeOffset Until, string By, string Reason)
{
    /// <summary>A week.</summary>
    public const int MostMinutes = 10_080;

    public const int LongestReason = 500;
}
