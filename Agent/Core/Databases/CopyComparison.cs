using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

public enum ComparisonResult
{
    /// <summary>No primary is recorded, or an older agent runs a copy. The OCF agent's scores decide alone.</summary>
    Unavailable,

    /// <summary>The nodes have not given their positions yet.</summary>
    Pending,

    /// <summary>The nodes have every acknowledged write.</summary>
    Current,

    /// <summary>The nodes may have acknowledged writes that all running copies lack.</summary>
    Missing,
}

public sealed record Comparison(ComparisonResult Result, IReadOnlyList<string> Nodes);

/// <summary>Why a copy cannot follow the primary.</summary>
public enum CopyFault
{
    OtherDatabase,
    Diverged,
    LogRemoved,
}

/// <summary>What one table says about the copies of a clone. docs/dev/protocol.md argues why a current copy lacks no write.</summary>
/// <param name="nodes">Those that may run a copy.</param>
public sealed class CopyComparison(AttributeTable table, string clone, IReadOnlyList<string> nodes)
{
    public PrimaryRecord? Record { get; } = PrimaryRecord.In(table, clone);

    /// <value>The member whose copy has that role, failed or not.</value>
    public string? Primary => Members.FirstOrDefault(node => StateOf(node).Role == CopyRole.Primary);

    /// <value>The step in which a copy is being promoted; 0: none. The former primary is known to have stopped before it began.</value>
    public ulong Round => CloneStep.In(table, clone) is { Action: CopyAction.Promote, Stage: StepStage.Act } step ? step.Id : 0;

    /// <value>The member that has been ordered to promote its copy.</value>
    internal string? Candidate => Members.FirstOrDefault(node => StateOf(node).Wants == CopyAction.Promote);

    /// <value>It waits for the copies that are starting, up to a deadline. Every copy that has shown itself takes part in it.</value>
    internal bool HasDeadline =>
        Record is { HasDeadline: true } && Members.Select(StateOf).All(copy => copy.Facts is not null || copy == CopyState.Stopped);

    internal string Clone => clone;

    internal IReadOnlyList<string> Nodes => nodes;

    private IEnumerable<string> Members => table.Members.Select(member => member.Node);

    public CopyFacts? FactsOf(string node) => CopyFacts.In(table, clone, node);

    /// <param name="round">Only positions of this round count; null: the latest ones, for a forecast.</param>
    /// <param name="isLate">Copies that have not answered by now count as stopped.</param>
    public Comparison Compare(ulong? round, bool isLate)
    {
        if (Record is not { } record || Members.Any(node => StateOf(node) is { Role: not CopyRole.Stopped, Facts: null }))
            return new(ComparisonResult.Unavailable, []);
        var answered = Members.Where(node => HasAnswered(node, round)).ToList();
        var awaited = Members.Except(answered, StringComparer.Ordinal)
            .Where(node => FactsOf(node)?.Phase is not (null or CopyPhase.Stopped or CopyPhase.NeedsRebuild)).ToList();
        if (awaited.Count > 0 && !isLate)
            return new(ComparisonResult.Pending, awaited);
        if (record.Stage == PrimaryStage.Accepted)
            return new(answered.Contains(record.Node) ? ComparisonResult.Current : ComparisonResult.Missing, [record.Node]);
        if (Members.Where(WasPromotedByHand).ToList() is [_, ..] forked)
            return new(ComparisonResult.Missing, forked);

        var ranked = answered.Where(node => RankOf(node) is not null).ToList();
        var best = ranked.FindAll(node => RankOf(node) == ranked.Max(RankOf) && RankOf(node)?.Offset >= record.Floor.Offset);
        // A server that has restarted has no position. If it has lost its data too, it must not overwrite the others.
        if (best is [] && record.IsInMemory && answered.Contains(record.Node) && (record.IsPersistent || ranked is []))
            best = [record.Node];
        var unheard = nodes.Except(record.IsInMemory ? answered : ranked, StringComparer.Ordinal)
            .Where(node => node != record.Node && !MarkOf(node).IsCovered).ToList();
        // The last primary has every write, unless its disk was restored. Another copy would show that.
        var isEnough = best.Contains(record.Node)
            ? answered.Count > 1 || unheard.TrueForAll(node => FactsOf(node)?.Phase == CopyPhase.NeedsRebuild)
            : unheard is [] || !record.IsSynchronous;
        return best is not [] && isEnough ? new(ComparisonResult.Current, best)
            : new(ComparisonResult.Missing, [.. unheard.Prepend(record.Node).Except(answered, StringComparer.Ordinal)]);
    }

    /// <summary>Null: it may run. A copy that has diverged would confirm commits that it does not have.</summary>
    public CopyFault? FaultOf(string node, CopyReading copy)
    {
        ArgumentNullException.ThrowIfNull(copy);
        var primary = Primary;
        if (Record is not { } record || copy.IsInMemory || copy.IsPrimary || (primary is not null && FactsOf(primary) is null))
            return null;
        var depth = record.DepthOf(copy.Position.History, copy.Parent);
        return copy.Database != record.Database ? CopyFault.OtherDatabase
            : depth < 0 || IsAbandoned(node, depth) || copy.Applied > record.EndOf(depth, node) ? CopyFault.Diverged
            : primary == record.Node && copy is { HasArchive: false, IsStreaming: false, IsRecovering: false }
                && copy.Position.Offset < record.OldestLog ? CopyFault.LogRemoved
            : null;
    }

    /// <summary>To be stored before the node's server can connect to a primary.</summary>
    public AttributeValue StartOf(string node) => MarkOf(node).NextStart;

    /// <summary>An operator's choice.</summary>
    public AttributeValue[] Accept(string node, CopyReading copy) =>
        [PrimaryRecord.Of(node, PrimaryStage.Accepted, copy, floor: 0).ToValue(clone), StartOf(node)];

    /// <summary>To be stored in this order, in the node's turn and before its promotion.</summary>
    public IEnumerable<AttributeValue> Promote(string node, CopyReading copy)
    {
        var others = nodes.Where(other => other != node).Select(MarkOf).ToList();
        // PostgreSQL numbers a new timeline by those that it knows, so it repeats the number of one that this copy has never seen.
        if (Record is { IsInMemory: false } last && (last.Stage != PrimaryStage.Promoted || last.Floor.History != copy.Position.History))
        {
            others = others.ConvertAll(mark => (HasAnswered(mark.Node, Round) && RankOf(mark.Node) is not null)
                || IsAbandoned(mark.Node, last.DepthOf(copy.Position.History, copy.Parent))
                ? mark
                : mark with { LastHistory = copy.Position.History });
        }

        var covered = others.Where(mark => IsStopped(mark.Node)).Select(mark => mark with { IsCovered = true });
        var record = PrimaryRecord.Of(node, PrimaryStage.Promoting, copy, copy.Applied).ToValue(clone);
        return [StartOf(node), .. Changed(others), record, .. Changed(covered.Where(_ => copy.Applied == copy.Position.Offset))];
    }

    /// <summary>Somebody has started a former primary by hand. It must not replace the record.</summary>
    internal bool IsStray(string node, CopyReading copy) => Record is { } record && record.Database == copy.Database
        && (record.Forks.Any(fork => fork.History == copy.Position.History) || IsAbandoned(node, record.DepthOf(copy.Position.History))
            || (record.Node != node && StateOf(record.Node).Role == CopyRole.Primary));

    internal CopyMark MarkOf(string node) => CopyMark.In(table, clone, node);

    internal bool IsStopped(string node) => StateOf(node) is { Role: CopyRole.Stopped, Wants: CopyAction.None };

    private IEnumerable<AttributeValue> Changed(IEnumerable<CopyMark> marks) =>
        marks.Where(mark => mark != MarkOf(mark.Node)).Select(mark => mark.ToValue());

    private CopyState StateOf(string node) => CopyState.In(table, clone, node);

    private bool HasAnswered(string node, ulong? round) => StateOf(node) is { Role: CopyRole.Secondary, Failed: false }
        && FactsOf(node) is { Phase: CopyPhase.Comparable } facts && facts.Round == (round ?? facts.Round);

    /// <summary>It continues the recorded history, and the last primary has not gone on without it. Clients may have used it.</summary>
    private bool WasPromotedByHand(string node) => FactsOf(node) is { Phase: CopyPhase.NeedsRebuild } facts
        && facts.Parent == Record!.Floor.History && MarkOf(node) is { IsCovered: false, LastHistory: null };

    private bool IsAbandoned(string node, int depth) => MarkOf(node).LastHistory is { } last && depth > Record!.DepthOf(last);

    /// <summary>Null: its history is not one of the record's.</summary>
    private (bool WasPromoted, ulong Offset, int Depth)? RankOf(string node) =>
        FactsOf(node) is { } facts && Record!.DepthOf(facts.Position.History, facts.Parent) is >= 0 and var depth
        && !IsAbandoned(node, depth)
            ? (depth > Record.Forks.Count, Math.Min(facts.Position.Offset, Record.EndOf(depth, node)), depth)
            : null;
}
