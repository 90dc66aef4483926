using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>A time in which new alerts are not sent.</summary>
/// <param name="Node">The silenced node. Null: the whole cluster.</param>
/// <param name="Until">When it ends by itself.</param>
/// <param name="By">The user or token that set it.</param>
/// <param name="Reason">The reason that they gave.</param>
public sealed record AlertSilence(string? Node, DateTimeOffset Until, string By, string Reason)
{
    /// <summary>A week.</summary>
    public const int MostMinutes = 10_080;

    public const int LongestReason = 500;

    /// <value>When it was set; absent if that was before 0.7.0.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Since { get; init; }
}
