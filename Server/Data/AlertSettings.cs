namespace ClusterPortal.Server.Data;

/// <summary>What holds for the alerts of all clusters.</summary>
/// <param name="DefaultRecipients">Mail addresses and whole URLs of webhooks, for the clusters that have none of their own.</param>
/// <param name="IsChinese">Mail and chat messages are in Simplified Chinese.</param>
public sealed record AlertSettings(IReadOnlyList<string> DefaultRecipients, bool IsChinese)
{
    public static readonly AlertSettings Initial = new([], IsChinese: false);

    /// <value>Rises with each change.</value>
    [System.Text.Json.Serialization.JsonIgnore]
    public long Version { get; init; }
}
