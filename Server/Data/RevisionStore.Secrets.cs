using System.Security.Cryptography;
using System.Text.Json;
using ClusterPortal.Shared.Topology;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>How far back a search of a cluster's revisions goes. The first limit that is reached ends it.</summary>
/// <param name="Characters">Of their documents together.</param>
public sealed record RevisionDepth(int Revisions, long Characters);

public sealed partial class RevisionStore
{
    private const int RevisionsAtOnce = 25;

    /// <summary>The secrets of the revisions before the head, newest first, with the values of parameters that were marked later.</summary>
    /// <param name="after">This revision and those before it are left out.</param>
    public async Task<IReadOnlyList<string>> FormerSecretsAsync(
        ClusterHead head, long after, RevisionDepth depth, CancellationToken cancellationToken)
    {
        var (found, seen) = (new List<string>(), new HashSet<string>(StringComparer.Ordinal));
        var (before, revisions, characters) = (head.Revision.Number, depth.Revisions, depth.Characters);
        while (before > after + 1 && revisions > 0 && characters > 0)
        {
            await using var db = await databases.CreateDbContextAsync(cancellationToken);
            var rows = await db.Revisions.Where(r => r.ClusterId == head.Id && r.Number < before && r.Number > after)
                .OrderByDescending(r => r.Number).Take(Math.Min(revisions, RevisionsAtOnce)).Select(r => new { r.Number, r.Document })
                .ToListAsync(cancellationToken);
            foreach (var row in rows.TakeWhile(_ => characters > 0))
            {
                var (secrets, length) = SecretsOf(row.Document, head.MarksSince(row.Number));
                found.AddRange(secrets.Select(secret => secret.Value).Where(seen.Add));
                characters -= length;
            }

            (before, revisions) = (rows.Count == 0 ? after : rows[^1].Number, revisions - rows.Count);
        }

        return found;
    }

    private (IReadOnlyList<FoundSecret> Secrets, int Length) SecretsOf(string stored, IReadOnlyList<SecretMark> marks)
    {
        try
        {
            var text = keys.OpenText(stored);
            return (SecretPlaces.In(SecretMark.AddTo(CanonicalJson.ReadStored(text), marks)), text.Length);
        }
        catch (Exception e) when (e is CryptographicException or JsonException or FormatException)
        {
            return ([], stored.Length); // a damaged old revision must not keep the portal from starting
        }
    }
}
