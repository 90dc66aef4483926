using System.Collections.Immutable;
using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Data;

/// <summary>A cluster with its newest revision, as every replica holds it in memory: what agents are given even while the database is away.</summary>
/// <param name="Version">Rises with each change of any of it.</param>
/// <param name="VotersSince">The revision that last changed who votes, or how much.</param>
public sealed record ClusterHead(Guid Id, string Name, DateTimeOffset CreatedAt, long Version, RevisionEnvelope Revision, ClusterTopology Topology, KeyRing Keys, string PortalKey, long VotersSince)
{
    /// <value>Null: the newest revision is in force everywhere.</value>
    public Trial? Trial { get; init; }

    /// <value>See <see cref="ClusterRow.UnknownRevisions"/>; by the agent's id.</value>
    public IReadOnlyDictionary<Guid, UnknownRevision> Unknown { get; init; } = ImmutableDictionary<Guid, UnknownRevision>.Empty;

    public IReadOnlyList<FormerMark> FormerMarks { get; init; } = [];

    /// <value>Set while <see cref="IsWatched"/>.</value>
    public WatchersView? Watchers { get; init; }

    /// <inheritdoc cref="ClusterRow.IsWatched"/>
    public bool IsWatched => Watchers is not null;

    public KeyRing KeysForAgents => Watchers?.Keys ?? Keys;

    /// <value>Strong, with its quotes, as it stands in the header.</value>
    public string ETag => TopologyETag.Of(Revision.Number, Revision.Hash);

    public ClusterInfo Info => new(Id, Name, Revision.Number, ETag, CreatedAt);

    /// <value>
    /// What the next rollout returns to if it fails: the newest revision, or its predecessor if the newest is an unfinished rollout.
    /// A base from before a gap in the history does not count, because the nodes may have left it long ago.
    /// </value>
    public long LastInForce => Trial is { } trial && trial.Base.Hash == Revision.PreviousHash ? trial.Base.Number : Revision.Number;

    /// <summary>The newest revision is this one, its successor, or on trial after it.</summary>
    public bool Continues(long number, string hash) =>
        (number, hash) == (Revision.Number, Revision.Hash)
        || (number + 1, hash) == (Revision.Number, Revision.PreviousHash)
        || (Trial is { } trial && (number, hash) == (trial.Base.Number, trial.Base.Hash));

    /// <summary>What this revision or any later one marks as secret.</summary>
    public IReadOnlyList<SecretMark> MarksSince(long number) =>
        [.. SecretMark.In(Topology), .. FormerMarks.Where(m => m.Until >= number).Select(m => m.Mark)];

    /// <summary>The topology of an earlier revision as readers may see it.</summary>
    public ClusterTopology Hide(ClusterTopology earlier, long number) =>
        Secrets.Hide(earlier, SecretMark.AddTo(earlier, MarksSince(number)));

    /// <summary>The revision that a node is to have now.</summary>
    public RevisionEnvelope RevisionFor(string node) => Watchers?.Revision ?? RevisionForMember(node);

    private RevisionEnvelope RevisionForMember(string node) => Trial is null ? Revision
        : Trial.Released.Contains(node) || Trial.Base.Number == Revision.Number ? Revision with { OnTrial = true }
        : Trial.Base;
}

/// <summary>The newest revision is on trial.</summary>
/// <param name="Base">What all others keep meanwhile. After an adoption it can be the newest itself: no other is known yet.</param>
/// <param name="Released">The nodes that have been given it.</param>
public sealed record Trial(RevisionEnvelope Base, IReadOnlySet<string> Released);

/// <summary>The ETag of a topology: its revision's number, and enough of the hash that another lineage never matches.</summary>
public static class TopologyETag
{
    public static string Of(long number, string hash) => $"\"{number}-{hash[..12]}\"";

    /// <summary>The revision's number that an ETag names.</summary>
    public static bool TryParse(string etag, out long number)
    {
        number = 0;
        return etag is ['"', .. var text, '"'] && text.Split('-') is [var first, _] && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }
}
