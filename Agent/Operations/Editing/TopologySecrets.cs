using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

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
        var matches = new SecretMatches(stored, SecretPlaces.In(edited));
        var values = stored.Select(s => s.Value).ToHashSet(StringComparer.Ordinal);
        FoundSecret? firstKept = null;
        var restored = SecretPlaces.Rewrite(edited, secret =>
        {
            var kept = matches.Next(secret);
            if (secret.Value == kept || !secret.Value.Contains(TopologyDiff.Blot, StringComparison.Ordinal))
                return secret.Value;
            if (kept is not null && (secret.Value == TopologyDiff.Blot || IsPartlyHidden(secret.Value, kept)))
            {
                firstKept ??= secret;
                return kept;
            }

            // Text that was added next to a mask would replace the secret with asterisks.
            if (kept is null && secret.Value == TopologyDiff.Blot && matches.HasCandidates(secret))
                Ambiguous(secret.Place, problems);
            else if (kept is not null || secret.Value == TopologyDiff.Blot || (IsNewMask(secret.Value) && stored.Count > 0))
                Missing(secret.Place, problems);
            return secret.Value;
        });

        // A parameter that has lost its mark is neither revealed nor overwritten with asterisks.
        foreach (var secret in SecretPlaces.In(edited, current).Where(s => s.Value == TopologyDiff.Blot && !matches.IsSent(s.Key)))
            Missing(secret.Place, problems);
        if (problems.Count == 0 && StrayMasks.First(edited, current, hasSecrets: stored.Count > 0) is { } place)
            Stray(place, problems);
        // In other surroundings a secret may no longer be recognised as one, and a plan would show it.
        if (problems.Count == 0 && firstKept is { } first && Shown(restored) != Shown(edited))
            Missing(first.Place, problems);
        return (problems.Count == 0 ? restored : edited, problems);

        string Shown(ClusterTopology topology) => CanonicalJson.Write(Secrets.Hide(topology, current));

        bool IsNewMask(string value) => StrayMasks.Count(value) > 0 && !values.Contains(value);
    }

    /// <summary>A parameter that is marked as secret now was read with only its password hidden.</summary>
    private static bool IsPartlyHidden(string sent, string stored) => InlineSecrets.AreHiddenIn(stored, sent);

    private static void Missing(string place, List<ValidationProblem> problems) => Add(problems, ValidationProblem.Of(
        place, "secret-missing",
        $"{TopologyDiff.Blot} refers to a stored secret, but none is stored for this field. Enter the value itself."));

    private static void Ambiguous(string place, List<ValidationProblem> problems) => Add(problems, ValidationProblem.Of(
        place, "secret-ambiguous", $"It is not clear which stored secret {TopologyDiff.Blot} stands for here. Enter the value itself."));

    private static void Stray(string place, List<ValidationProblem> problems) => Add(problems, ValidationProblem.Of(
        place, "secret-missing", $"{TopologyDiff.Blot} keeps a secret only in the place where it was shown, and would be stored as text "
            + $"here. Enter the value itself. If you mean asterisks, write more or fewer than three."));

    private static void Add(List<ValidationProblem> problems, ValidationProblem problem)
    {
        if (problems.Count < ProblemLimits.Most)
            problems.Add(problem);
    }
}
