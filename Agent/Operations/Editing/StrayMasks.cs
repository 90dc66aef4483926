using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>Finds a mask that an edit moved to where no secret is recognised, as from <c>--password ***</c> to <c>-p ***</c>.</summary>
internal static class StrayMasks
{
    /// <summary>Its JSON pointer, or null. Stored asterisks may stay and move, so only their number must not grow.</summary>
    /// <param name="hasSecrets">Without secrets no mask was read from this cluster, so only a whole value of *** counts.</param>
    public static string? First(ClusterTopology edited, ClusterTopology? current, bool hasSecrets)
    {
        var sent = Places(edited, hasSecrets);
        if (sent.Count == 0)
            return null;
        var stored = current is null ? [with(StringComparer.Ordinal)] : Places(current, hasSecrets);
        return sent.Values.Sum() > stored.Values.Sum() ? sent.First(place => place.Value > stored.GetValueOrDefault(place.Key)).Key : null;
    }

    /// <summary>Runs of exactly three asterisks.</summary>
    public static int Count(ReadOnlySpan<char> text)
    {
        var masks = 0;
        while (text.IndexOf(TopologyDiff.Blot, StringComparison.Ordinal) is >= 0 and var start)
        {
            var rest = text[start..].TrimStart('*');
            masks += text.Length - start - rest.Length == TopologyDiff.Blot.Length ? 1 : 0;
            text = rest;
        }

        return masks;
    }

    private static Dictionary<string, int> Places(ClusterTopology topology, bool hasSecrets) =>
        SecretPlaces.Beside(topology, TopologyDiff.Blot).Where(t => hasSecrets || t.Text == TopologyDiff.Blot)
            .GroupBy(t => t.Place, StringComparer.Ordinal)
            .ToDictionary(g => g.Key, g => g.Sum(t => Count(t.Text)), StringComparer.Ordinal);
}
