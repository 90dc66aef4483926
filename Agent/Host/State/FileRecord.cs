using System.Text.Json.Serialization;

namespace ClusterPortal.Agent.Host.State;

/// <summary>What a node knows of its topology file. It names each version of the file by a digest of its topology.</summary>
/// <param name="Last">The last version that was dealt with, with this <paramref name="Outcome"/>.</param>
/// <param name="Former">The versions before it, oldest first.</param>
internal sealed record FileRecord(string Last, FileOutcome Outcome, IReadOnlyList<string> Former)
{
    /// <summary>A member's question for this record.</summary>
    public const string Verb = "file-record";

    private const int MostFormer = 64;

    /// <value>The version that the file had when it could last be read.</value>
    public required string Present { get; init; }

    /// <value>Why the rollout of <see cref="Last"/> was undone.</value>
    public string? Loss { get; init; }

    /// <value>The node's state directory ends with its container or its boot.</value>
    public bool IsVolatile { get; init; }

    /// <value>The node started without state, and its file has not changed since.</value>
    [JsonIgnore]
    public bool IsFirst => Outcome == FileOutcome.First && Present == Last;

    /// <value>The cluster has yet to take the present version from this node.</value>
    [JsonIgnore]
    public bool IsPending => Outcome == FileOutcome.First || Present != Last;

    public static FileRecord OfFirst(string version) => new(version, FileOutcome.First, []) { Present = version };

    /// <summary>Whether the cluster is known to have run that version.</summary>
    public bool HasRun(string version) =>
        Former.Contains(version, StringComparer.Ordinal) || (version == Last && Outcome != FileOutcome.First);

    /// <summary>The record after the present version has been dealt with.</summary>
    public FileRecord After(FileOutcome outcome)
    {
        var isReplaced = Present != Last && Outcome != FileOutcome.First;
        var former = isReplaced ? [.. Former.Append(Last).TakeLast(MostFormer)] : Former;
        return this with { Last = Present, Outcome = outcome, Former = former, Loss = null };
    }
}

[JsonConverter(typeof(JsonStringEnumConverter<FileOutcome>))]
internal enum FileOutcome
{
    /// <summary>The node has started from it, and no quorum has been seen to run it.</summary>
    First,

    Applied,

    /// <summary>It cost a service, and was rolled back.</summary>
    Undone,
}
