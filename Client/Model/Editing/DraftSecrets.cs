using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>Takes the secrets that a user has typed out of a draft.</summary>
internal static class DraftSecrets
{
    /// <summary>The text with masks for its secrets, and their JSON pointers. Null: the text is no topology.</summary>
    /// <param name="original">The revision that was edited. What it marks as secret stays a secret.</param>
    public static (string Text, IReadOnlyList<string> Places)? Remove(string text, string original)
    {
        if (CanonicalJson.Parse(text).Topology is not { } typed)
            return null;
        var before = CanonicalJson.Parse(original).Topology;
        List<string> places =
        [
            .. SecretPlaces.In(typed, before).Where(s => s.Value != TopologyDiff.Blot).Select(s => s.Place)
                .Distinct(StringComparer.Ordinal),
            .. typed.Alerts.Webhooks.Index().Where(w => w.Item != Secrets.HideWebhook(w.Item)).Select(w => $"/alerts/webhooks/{w.Index}"),
        ];
        return (places.Count == 0 ? text : CanonicalJson.WriteIndented(Secrets.Hide(typed, before)), places);
    }
}
