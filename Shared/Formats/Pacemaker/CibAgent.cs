namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>What runs a primitive, such as ocf:heartbeat:IPaddr2.</summary>
internal sealed record CibAgent(string Class, string Provider, string Type)
{
    public static CibAgent Of(CibElement element)
    {
        var type = element["type"] ?? "";
        var provider = element["provider"] ?? ProviderOf(type);
        return new CibAgent((element["class"] ?? "").ToLowerInvariant(), provider, type);
    }

    public bool IsOcf(params string[] types) => Class is "ocf" && types.Contains(Type, StringComparer.Ordinal);

    /// <summary>A command may leave out the provider where only one has the agent.</summary>
    private static string ProviderOf(string type) => type switch
    {
        "ping" or "controld" or "remote" or "attribute" or "ifspeed" or "HealthCPU" or "HealthIOWait" or "HealthSMART" => "pacemaker",
        "drbd" => "linbit",
        _ => "heartbeat",
    };
}
