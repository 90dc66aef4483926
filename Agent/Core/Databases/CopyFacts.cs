using System.Globalization;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>The numbers are those of the attribute table.</summary>
public enum CopyPhase
{
    Stopped,

    /// <summary>It is starting, or its server has not told its position yet.</summary>
    Recovering,

    /// <summary>There is no primary, and its position is ready for the comparison.</summary>
    Comparable,
    Replicating,
    Behind,
    Primary,
    NeedsRebuild,
}

/// <summary>The numbers are those of the attribute table.</summary>
public enum CopyDisk
{
    Untested,

    /// <summary>Of a primary. That asks the standbys to test theirs.</summary>
    Hangs,
    Works,
}

/// <summary>What a node publishes about its copy's data, after the words of its <see cref="CopyState"/>.</summary>
/// <param name="Position">Only while it is comparable.</param>
/// <param name="Parent">The history before that one.</param>
/// <param name="Round">The promotion step that had begun before the position was read.</param>
public sealed record CopyFacts(CopyPhase Phase, LogPosition Position = default, string Parent = "-", ulong Round = 0)
{
    internal const string Unknown = "-";

    /// <summary>These stand for the identifier that a copy in memory lacks.</summary>
    internal const string Empty = "empty";
    internal const string Filled = "filled";

    private const string Holds = "h";

    /// <value>The identifier of a comparable copy.</value>
    public string Database { get; init; } = Unknown;

    /// <value>As primary, its agent expects that an absent standby may still run.</value>
    public bool KnowsOfHolds { get; init; } = true;

    public CopyDisk Disk { get; init; }

    /// <value>How far a comparable copy has replayed, if that is less than its position, which may lie inside a record.</value>
    public ulong? Applied { get; init; }

    /// <summary>Null: the node is absent, has not looked at its copy, or tells no facts.</summary>
    public static CopyFacts? In(AttributeTable table, string clone, string node) =>
        CopyState.In(table, clone, node).Facts?.Split(' ') is [var phase, var history, var offset, var parent, var round, .. var later]
            ? new((CopyPhase)CopyState.Number(phase), new(history, CopyState.Number(offset)), parent, CopyState.Number(round))
            {
                Database = later.FirstOrDefault(Unknown),
                KnowsOfHolds = later is [_, Holds, ..],
                Disk = (CopyDisk)CopyState.Number(later.ElementAtOrDefault(2) ?? ""),
                Applied = later is [_, _, _, var applied, ..] ? CopyState.Number(applied) : null,
            }
            : null;

    public string ToText() => string.Create(CultureInfo.InvariantCulture,
        $"{(int)Phase} {Position.History ?? "-"} {Position.Offset} {Parent} {Round} {Database} {(KnowsOfHolds ? Holds : Unknown)}")
        + (Disk == CopyDisk.Untested && Applied is null ? "" : FormattableString.Invariant($" {(int)Disk} {Applied}").TrimEnd());
}
