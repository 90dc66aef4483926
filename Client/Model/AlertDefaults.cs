namespace ClusterPortal.Client.Model;

/// <summary>What holds for the alerts of all clusters.</summary>
/// <param name="Recipients">For the clusters that have none of their own. Webhooks are masked.</param>
/// <param name="IsChinese">Mail and chat messages are in Simplified Chinese.</param>
/// <param name="Version">Rises with each change.</param>
public sealed record AlertDefaults(IReadOnlyList<string> Recipients, bool IsChinese, long Version);
