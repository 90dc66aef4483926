using System.Globalization;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>The numbers are those of the attribute table.</summary>
public enum PrimaryStage
{
    /// <summary>An operator has chosen the copy, whatever the others have.</summary>
    Accepted,

    /// <summary>It may have begun a history that the record does not name yet.</summary>
    Promoting,
    Promoted,
}

/// <summary>The last primary of a clone, as a quorum has stored it.</summary>
/// <param name="Floor">Its history, and an offset that the next primary must have reached.</param>
/// <param name="Forks">Where the earlier histories ended, oldest first.</param>
public sealed record PrimaryRecord(string Node, PrimaryStage Stage, string Database, LogPosition Floor, IReadOnlyList<LogPosition> Forks)
{
    /// <summary>So many fit into an attribute. A copy that has missed more promotions needs a rebuild.</summary>
    private const int MostForks = 16;

    /// <summary>
    /// The real floor follows this trait. An agent that does not know it is shown a floor that no copy has reached.
    /// </summary>
    private const char AloneTrait = 'a';

    /// <summary>The era follows this trait.</summary>
    private const char EraTrait = 'r';

    /// <value>The <see cref="AttributeStatus.Era"/> of its write. Null: an operator has chosen the copy, or 0.7.0 has written it.</value>
    public ulong? Era { get; init; }

    public bool IsSynchronous { get; init; }

    /// <value>It may have acknowledged writes that no standby has, so no other copy is promoted.</value>
    public bool IsAlone { get; init; }

    public bool IsInMemory { get; init; }

    public bool IsPersistent { get; init; }

    public bool IsEmpty { get; init; }

    public ulong OldestLog { get; init; }

    /// <value>While it is being promoted: where it leaves the floor's history. Otherwise 0.</value>
    public ulong End { get; init; }

    /// <value>A failover waits only so long for a copy that is starting. Any other primary may have writes that no standby has.</value>
    internal bool HasDeadline => (IsSynchronous && !IsAlone) || IsInMemory;

    public static AttributeKey KeyOf(string clone) => new(AttributeScope.Cluster, "", AttributeKey.ReservedPrefix + "primary-" + clone);

    public static PrimaryRecord? In(AttributeTable table, string clone)
    {
        var words = table.Find(KeyOf(clone))?.Value?.Split(' ');
        if (words is not [var node, var stage, var database, var traits, var oldest, var end, var floor, .. var forks])
            return null;
        var record = new PrimaryRecord(node, (PrimaryStage)CopyState.Number(stage), database, Parse(floor), Array.ConvertAll(forks, Parse))
        {
            IsSynchronous = traits.Contains('s', StringComparison.Ordinal),
            IsInMemory = traits.Contains('m', StringComparison.Ordinal),
            IsPersistent = traits.Contains('p', StringComparison.Ordinal),
            IsEmpty = traits.Contains('e', StringComparison.Ordinal),
            Era = traits.Split(AloneTrait)[0].Split(EraTrait) is [_, var era] ? CopyState.Number(era) : null,
            OldestLog = CopyState.Number(oldest),
            End = CopyState.Number(end),
        };
        return traits.Split(AloneTrait) is [_, var offset]
            ? record with { IsAlone = true, Floor = record.Floor with { Offset = CopyState.Number(offset) } }
            : record;
    }

    internal static PrimaryRecord Of(string node, PrimaryStage stage, CopyReading copy, ulong floor) =>
        new(node, stage, copy.Database, copy.Position with { Offset = floor }, [.. copy.Forks.TakeLast(MostForks)])
        {
            IsSynchronous = copy.IsSynchronous,
            IsInMemory = copy.IsInMemory,
            IsPersistent = copy.IsPersistent,
            IsEmpty = copy.IsEmpty,
            OldestLog = copy.OldestLog,
            End = stage == PrimaryStage.Promoting ? copy.Position.Offset : 0,
        };

    /// <summary>How many of the recorded histories precede this one; -1: it is not among them.</summary>
    internal int DepthOf(string history, string? parent = null) => history == Floor.History ? Forks.Count
        : Stage == PrimaryStage.Promoting && parent == Floor.History ? Forks.Count + 1
        : Forks.ToList().FindIndex(fork => fork.History == history);

    /// <summary>Whether the recorded history of that depth can be the one that left its parent at this place.</summary>
    internal bool MayBeginAt(int depth, LogPosition fork)
    {
        // The record does not say where its oldest history began.
        if (depth == 0)
            return true;
        // The promotion that is under way forks after all that its copy had replayed.
        if (depth > Forks.Count)
            return fork.Offset >= Floor.Offset;
        return fork == Forks[depth - 1];
    }

    internal ulong EndOf(int depth, string node) => depth < Forks.Count ? Forks[depth].Offset
        : depth == Forks.Count && Stage == PrimaryStage.Promoting && node != Node ? End
        : ulong.MaxValue;

    internal AttributeValue ToValue(string clone)
    {
        var traits = (IsSynchronous ? "s" : "-") + (IsInMemory ? "m" : "-") + (IsPersistent ? "p" : "-") + (IsEmpty ? "e" : "-");
        if (Era is { } era)
            traits += FormattableString.Invariant($"{EraTrait}{era}");
        if (IsAlone)
            traits += FormattableString.Invariant($"{AloneTrait}{Floor.Offset}");
        var floor = IsAlone ? Floor with { Offset = ulong.MaxValue } : Floor;
        var places = Forks.Prepend(floor).Select(place => FormattableString.Invariant($"{place.History}/{place.Offset:x}"));
        return new(KeyOf(clone),
            FormattableString.Invariant($"{Node} {(int)Stage} {Database} {traits} {OldestLog} {End} {string.Join(' ', places)}"));
    }

    private static LogPosition Parse(string text) =>
        text.Split('/') is [var history, var hex] && ulong.TryParse(hex, NumberStyles.HexNumber, provider: null, out var offset)
            ? new(history, offset)
            : new(text, 0);
}
