using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Topologies;

/// <summary>Secrets are written and never read back. A reader gets ***, and sending that back keeps what is stored.</summary>
public static class TopologySecrets
{
    /// <summary>The topology with the stored secrets in place of ***. A *** that stands for nothing is a problem.</summary>
    /// <param name="edited">As someone sent it.</param>
    /// <param name="current">What is there; null for a new cluster.</param>
    public static (ClusterTopology Topology, IReadOnlyList<ValidationProblem> Problems) Restore(ClusterTopology edited, ClusterTopology? current)
    {
        var problems = new List<ValidationProblem>();
        edited = WebhookSecrets.Restore(edited, current, problems);
        var stored = current is null ? [] : SecretPlaces.In(current, edited);
        var (byKey, byAlias) = (ValuesBy(stored, s => s.Key), ValuesBy(stored, s => s.Alias));
        var sent = ValuesBy(SecretPlaces.In(edited), s => s.Key);
        var seen = new Dictionary<string, int>(StringComparer.Ordinal);
        FoundSecret? firstKept = null;
        var restored = SecretPlaces.Rewrite(edited, secret =>
        {
            var place = (seen[secret.Key] = seen.GetValueOrDefault(secret.Key) + 1) - 1;
            var values = byKey.GetValueOrDefault(secret.Key) ?? byAlias.GetValueOrDefault(secret.Alias);

            // Secrets with one key can be told apart only by their order, so none of them may have been added or removed.
            var kept = values?.Count == sent[secret.Key].Count ? values[place] : null;
            if (secret.Value == kept || !secret.Value.Contains(TopologyDiff.Blot, StringComparison.Ordinal))
                return secret.Value;
            if (kept is not null && (secret.Value == TopologyDiff.Blot || IsPartlyHidden(secret.Value, kept)))
            {
                firstKept ??= secret;
                return kept;
            }

            // Text that was added next to a mask would replace the secret with asterisks.
            if (kept is not null || secret.Value == TopologyDiff.Blot)
                Missing(secret, problems);
            return secret.Value;
        });

        // A parameter that has lost its mark is neither revealed nor overwritten with asterisks.
        foreach (var secret in SecretPlaces.In(edited, current).Where(s => s.Value == TopologyDiff.Blot && !sent.ContainsKey(s.Key)))
            Missing(secret, problems);
        // In other surroundings a secret may no longer be recognised as one, and a plan would show it.
        if (problems.Count == 0 && firstKept is { } first && Shown(restored) != Shown(edited))
            Missing(first, problems);
        return (problems.Count == 0 ? restored : edited, problems);

        string Shown(ClusterTopology topology) => CanonicalJson.Write(Secrets.Hide(topology, current));
    }

    /// <summary>A parameter that is marked as secret now was read with only its password hidden.</summary>
    private static bool IsPartlyHidden(string sent, string stored) => InlineSecrets.AreHiddenIn(stored, sent);

    private static Dictionary<string, List<string>> ValuesBy(IEnumerable<FoundSecret> secrets, Func<FoundSecret, string> key) =>
        secrets.GroupBy(key, s => s.Value, StringComparer.Ordinal).ToDictionary(g => g.Key, g => g.ToList(), StringComparer.Ordinal);

    private static void Missing(FoundSecret secret, List<ValidationProblem> problems)
    {
        if (problems.Count < ProblemLimits.Most)
            problems.Add(ValidationProblem.Of(secret.Place, "secret-missing",
                $"{TopologyDiff.Blot} refers to a stored secret, but none is stored for this field. Enter the value itself."));
    }
}
