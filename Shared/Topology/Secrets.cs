namespace ClusterPortal.Shared.Topology;

/// <summary>Hides the secrets of a topology. <see cref="SecretPlaces"/> says where they are.</summary>
public static class Secrets
{
    private static readonly string[] Marks =
    [
        "pass", "pwd", "secret", "token", "private_key", "privatekey", "identity_file", "community", "snmp_auth", "snmp_priv",
        "apikey", "api_key", "access_key", "accesskey", "auth_key", "authkey", "app_key", "appkey",
    ];

    /// <summary>As in bindpw, hexadecimal_kg (the IPMI key) and erlang_cookie.</summary>
    private static readonly string[] Endings = ["pw", "_kg", "cookie", "psk"];

    /// <summary>Whether a parameter of this name is a secret even if nobody has marked it.</summary>
    public static bool IsSecret(string property)
    {
        var name = property.Trim().Replace('-', '_');
        return Array.Exists(Marks, mark => name.Contains(mark, StringComparison.OrdinalIgnoreCase))
            || Array.Exists(Endings, ending => name.EndsWith(ending, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>A topology whose secrets read <see cref="TopologyDiff.Blot"/>: for answers, exports and the log.</summary>
    public static ClusterTopology Hide(ClusterTopology topology) => Hide(topology, others: []);

    /// <param name="others">What they mark as secret is hidden too.</param>
    public static ClusterTopology Hide(ClusterTopology topology, params ReadOnlySpan<ClusterTopology?> others)
    {
        var hidden = SecretPlaces.Rewrite(topology, _ => TopologyDiff.Blot, others);
        return hidden with { Alerts = hidden.Alerts with { Webhooks = [.. hidden.Alerts.Webhooks.Select(HideWebhook)] } };
    }

    /// <summary>Only the scheme, host and port: the rest of a webhook's URL is its credential.</summary>
    public static string HideWebhook(string url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Host.Length > 0
        ? $"{parsed.Scheme}://{parsed.Authority}/{TopologyDiff.Blot}"
        : TopologyDiff.Blot;
}
