using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

public enum ComparisonResult
{
    /// <summary>No primary is recorded, or a copy tells no facts. The OCF agent's scores decide alone.</summary>
    Unavailable,

    /// <summary>The nodes have not given their positions yet.</summary>
    Pending,

    /// <summary>The nodes have every acknowledged write.</summary>
    Current,

    /// <summary>The nodes may have acknowledged writes that all running copies lack.</summary>
    Missing,

    /// <summary>Only the last primary has answered. It has every write unless its disk was restored, which the nodes could show.</summary>
    Unconfirmed,

    /// <summary>No primary is recorded, and the nodes hold different databases. Only an operator knows which one matters.</summary>
    Unrelated,

    /// <summary>No primary is recorded, and the nodes have data in memory. A primary would overwrite it, so an operator chooses.</summary>
    Unchosen,
}

public sealed record Comparison(ComparisonResult Result, IReadOnlyList<string> Nodes);

/// <summary>Why a copy cannot follow the primary.</summary>
public enum CopyFault
{
    OtherDatabase,
    Diverged,
    LogRemoved,
}

public enum Divergence
{
    None,

    /// <summary>The copy has gone on where the next primary left their common history. That place is known, so it can be rewound.</summary>
    Overrun,

    /// <summary>The copy has a history of its own, which may have the name of a recorded one.</summary>
    OtherHistory,

    /// <summary>As primary, the copy has acknowledged writes that its successor lacks. Both may matter.</summary>
    LostWrites,
}

/// <summary>What one table says about the copies of a clone. docs/dev/protocol.md argues why a current copy lacks no write.</summary>
/// <param name="nodes">Those that may run a copy.</param>
public sealed class CopyComparison(AttributeTable table, string clone, IReadOnlyList<string> nodes)
{
    /// <summary>What pgsqlms gives the first copy that starts. Any higher score comes from a primary.</summary>
    private const int FirstScore = 1;

    private static readonly Comparison Unavailable = new(ComparisonResult.Unavailable, []);

    public PrimaryRecord? Record { get; } = PrimaryRecord.In(table, clone);

    /// <value>The member whose copy has that role, failed or not.</value>
    public string? Primary => Members.FirstOrDefault(node => StateOf(node).Role == CopyRole.Primary);

    /// <value>The step in which a copy is being promoted; 0: none. The former primary is known to have stopped before it began.</value>
    public ulong Round => CloneStep.In(table, clone) is { Action: CopyAction.Promote, Stage: StepStage.Act } step ? step.Id : 0;

    /// <value>The members whose copies in memory have data, as long as there is no primary.</value>
    public IReadOnlyList<string> FilledCopies =>
        [.. Members.Where(node => FactsOf(node)?.Database == CopyFacts.Filled).Order(StringComparer.Ordinal)];

    /// <value>The member that has been ordered to promote its copy.</value>
    internal string? Candidate => Members.FirstOrDefault(node => StateOf(node).Wants == CopyAction.Promote);

    /// <value>It waits for the copies that are starting, up to a deadline. Every copy that has shown itself takes part in it.</value>
    internal bool HasDeadline =>
        Record is { HasDeadline: true } && Members.Select(StateOf).All(copy => copy.Facts is not null || copy == CopyState.Stopped);

    /// <value>No member's copy runs or is starting.</value>
    internal bool AreAllStopped => !Members.Any(IsActive);

    internal int ReplicatingCopies => Members.Count(node => FactsOf(node)?.Phase == CopyPhase.Replicating);

    /// <inheritdoc cref="AttributeStatus.UnseenCopies"/>
    internal IReadOnlyList<string> Unseen { get; init; } = [];

    /// <inheritdoc cref="AttributeStatus.Era"/>
    internal ulong Era { get; init; }

    internal string Clone => clone;

    internal IReadOnlyList<string> Nodes => nodes;

    private IEnumerable<string> Members => table.Members.Select(member => member.Node);

    public CopyFacts? FactsOf(string node) => CopyFacts.In(table, clone, node);

    /// <param name="round">Only positions of this round count; null: the latest ones, for a forecast.</param>
    /// <param name="isLate">Copies that have not answered by now count as stopped.</param>
    public Comparison Compare(ulong? round, bool isLate)
    {
        // A copy that does not tell what it has cannot be compared.
        if (Record is not { IsAlone: true } && Members.Any(node => StateOf(node) is { Role: not CopyRole.Stopped, Facts: null }))
            return Unavailable;

        // A primary that has left no record gives nothing to compare with.
        if (Record is null && Primary is not null)
            return Unavailable;

        // A copy that is still starting may be the latest one.
        var answered = Members.Where(node => HasAnswered(node, round)).ToList();
        var awaited = Members.Except(answered, StringComparer.Ordinal).Where(IsActive).ToList();
        if (awaited.Count > 0 && !isLate)
            return new(ComparisonResult.Pending, awaited);

        if (Record is not { } record)
            return CompareFirstCopies(answered);

        // The operator has given up whatever the accepted copy lacks.
        if (record.Stage == PrimaryStage.Accepted)
            return new(answered.Contains(record.Node) ? ComparisonResult.Current : ComparisonResult.Missing, [record.Node]);

        // Clients may have written to a copy that somebody promoted by hand.
        var promotedByHand = Members.Where(WasPromotedByHand).ToList();
        if (promotedByHand.Count > 0)
            return new(ComparisonResult.Missing, promotedByHand);

        if (record.IsAlone)
            return CompareLonePrimary(record, answered);

        var latest = Latest(record, answered);
        var unheard = UnheardStandbys(record, answered);
        if (HaveEveryWrite(latest, record, answered, unheard))
            return new(ComparisonResult.Current, latest);
        if (latest.Contains(record.Node) && !record.IsInMemory)
            return new(ComparisonResult.Unconfirmed, unheard);
        return new(ComparisonResult.Missing, [.. unheard.Prepend(record.Node).Except(answered, StringComparer.Ordinal)]);
    }

    /// <summary>Null: it may run. A copy that has diverged would confirm commits that it does not have.</summary>
    public CopyFault? FaultOf(string node, CopyReading copy)
    {
        if (Record is not { } record || copy.IsInMemory || copy.IsPrimary)
            return null;
        // A primary that tells no facts does not keep the record up to date.
        if (Primary is { } primary && FactsOf(primary) is null)
            return null;
        if (copy.Database != record.Database)
            return CopyFault.OtherDatabase;
        if (IsOnOtherHistory(node, copy, record) || HasOverrun(node, copy, record))
            return CopyFault.Diverged;
        var hasNoSource = copy is { HasArchive: false, IsStreaming: false, IsRecovering: false };
        if (hasNoSource && Primary == record.Node && copy.Position.Offset < record.OldestLog)
            return CopyFault.LogRemoved;
        return null;
    }

    /// <summary>Of a copy that has diverged: no standby has confirmed what it has beyond the primary that runs now.</summary>
    public bool MayRewind(string node, CopyReading copy) => Record is { Stage: PrimaryStage.Promoted } record && record.Era == Era
        && Primary == record.Node && MarkOf(node).Succeeded == copy.Position.History;

    /// <summary>The last primary went on without this copy: it committed alone, or while the copy was stopped.</summary>
    public bool IsKnownStale(string node) =>
        Record is { Stage: PrimaryStage.Promoted } record && record.Node != node && (record.IsAlone || MarkOf(node).IsCovered);

    /// <summary>To be stored before the node's server can connect to a primary.</summary>
    public AttributeValue StartOf(string node) => MarkOf(node).NextStart;

    /// <summary>An operator's choice.</summary>
    public AttributeValue[] Accept(string node, CopyReading copy) =>
        [PrimaryRecord.Of(node, PrimaryStage.Accepted, copy, floor: 0).ToValue(clone), StartOf(node)];

    /// <summary>To be stored in this order, in the node's turn and before its promotion.</summary>
    public IEnumerable<AttributeValue> Promote(string node, CopyReading copy)
    {
        var others = nodes.Where(other => other != node).Select(MarkOf).Select(WithSuccession).ToList();
        // PostgreSQL numbers a new timeline by those that it knows, so it repeats the number of one that this copy has never seen.
        if (Record is { IsInMemory: false } last && (last.Stage != PrimaryStage.Promoted || last.Floor.History != copy.Position.History))
        {
            others = others.ConvertAll(mark => (HasAnswered(mark.Node, Round) && RankOf(mark.Node) is not null)
                || EndsEarlier(mark, last.DepthOf(copy.Position.History, copy.Parent))
                ? mark
                : mark with { LastHistory = copy.Position.History });
        }

        var covered = others.Where(mark => IsStopped(mark.Node)).Select(mark => mark with { IsCovered = true });
        // A former lone primary keeps the mark, because it cannot tell whether its setting is in force yet.
        var record = PrimaryRecord.Of(node, PrimaryStage.Promoting, copy, copy.Applied) with { IsAlone = IsAlone(node), Era = Era };
        var hasReplayedAll = copy.Applied == copy.Position.Offset;
        return [StartOf(node), .. Changed(others), record.ToValue(clone), .. Changed(covered.Where(_ => hasReplayedAll))];
    }

    /// <summary>
    /// Takes back the writes of <see cref="Promote"/>, last first, so that a power loss leaves a state which the promotion has passed
    /// through. A count of starts never goes back.
    /// </summary>
    public IEnumerable<AttributeValue> Withdraw(string node, CopyReading copy)
    {
        var earlier = new Stack<AttributeValue>();
        var written = table;
        foreach (var write in Promote(node, copy).Where(write => write != StartOf(node)))
        {
            earlier.Push(write with { Value = written.Find(write.Key)?.Value });
            written = written.With(write);
        }

        return earlier;
    }

    /// <summary>Somebody has started a former primary by hand. It must not replace the record.</summary>
    internal bool IsStray(string node, CopyReading copy) => Record is { } record && record.Database == copy.Database
        && (record.Forks.Any(fork => fork.History == copy.Position.History) || IsAbandoned(node, record.DepthOf(copy.Position.History))
            || (record.Node != node && StateOf(record.Node).Role == CopyRole.Primary));

    /// <summary>Of a copy whose fault is <see cref="CopyFault.Diverged"/>.</summary>
    internal Divergence DivergenceOf(string node, CopyReading copy) =>
        IsOnOtherHistory(node, copy, Record!) ? Divergence.OtherHistory : Divergence.Overrun;

    internal bool IsAccepted(string node) => Record is { Stage: PrimaryStage.Accepted } && Record.Node == node;

    internal bool IsAlone(string node) => Record is { IsAlone: true } && Record.Node == node;

    internal bool IsRunning(string node) => StateOf(node) is { Role: not CopyRole.Stopped, Failed: false };

    internal bool IsStopping(string node) => StateOf(node).Wants == CopyAction.Stop;

    internal CopyMark MarkOf(string node) => CopyMark.In(table, clone, node);

    internal bool IsStopped(string node) =>
        StateOf(node) is { Role: CopyRole.Stopped, Wants: CopyAction.None } && !Unseen.Contains(node, StringComparer.Ordinal);

    /// <summary>Packages create an empty database on every node, and the OCF agent would promote whichever starts first.</summary>
    private Comparison CompareFirstCopies(List<string> answered)
    {
        var filled = answered.FindAll(node => FactsOf(node)!.Database == CopyFacts.Filled);
        if (filled.Count > 0)
            return new(ComparisonResult.Unchosen, [.. filled.Order(StringComparer.Ordinal)]);

        var identified = answered.FindAll(node => FactsOf(node)!.Database != CopyFacts.Unknown);
        var databases = identified.Select(node => FactsOf(node)!.Database).Distinct(StringComparer.Ordinal);
        if (databases.Skip(1).Any())
            return new(ComparisonResult.Unrelated, [.. identified.Order(StringComparer.Ordinal)]);

        // A second copy of the database, or a score from a primary, shows that it has been replicated. Empty copies show nothing.
        var isReplicated = identified is not [var only] || CopyAttributes.ScoreIn(table, clone, only) > FirstScore;
        if (isReplicated && !databases.Contains(CopyFacts.Empty, StringComparer.Ordinal))
            return Unavailable;

        var unseen = nodes.Except(answered, StringComparer.Ordinal).Where(node => !NeedsRebuild(node)).ToList();
        return unseen.Count > 0 ? new(ComparisonResult.Missing, unseen) : Unavailable;
    }

    /// <summary>After accept-copy or recover, the next primary may lack acknowledged writes of any earlier one.</summary>
    private CopyMark WithSuccession(CopyMark mark)
    {
        if (Record is not { } last || last.Era != Era)
            return mark with { Succeeded = null };
        var hasWaited = last is { Stage: PrimaryStage.Promoted, IsSynchronous: true, IsAlone: false, IsInMemory: false };
        return hasWaited && last.Node == mark.Node ? mark with { Succeeded = last.Floor.History } : mark;
    }

    /// <summary>
    /// No other copy can show that it has the writes. If the primary lacks what a standby has replayed, its disk was restored. A standby
    /// may have received more: the beginning of a record, which the primary's recovery has dropped.
    /// </summary>
    private Comparison CompareLonePrimary(PrimaryRecord record, List<string> answered)
    {
        if (!answered.Contains(record.Node))
            return new(ComparisonResult.Missing, [record.Node]);
        var own = RankOf(record.Node);
        var highest = answered.Max(node => node == record.Node ? own : RankOf(node, FactsOf(node)!.Applied));
        return own == highest && own?.Offset >= record.Floor.Offset
            ? new(ComparisonResult.Current, [record.Node])
            : new(ComparisonResult.Missing, []);
    }

    /// <summary>The copies that have come furthest in the recorded history, provided that they have reached its floor.</summary>
    private List<string> Latest(PrimaryRecord record, List<string> answered)
    {
        var highest = answered.Max(RankOf);
        if (highest?.Offset >= record.Floor.Offset)
            return answered.FindAll(node => RankOf(node) == highest);

        // An in-memory primary forgets its position in a restart. If it has lost its data too, it must not overwrite the others.
        var hasRestarted = record.IsInMemory && answered.Contains(record.Node);
        var losesNothing = record.IsPersistent || highest is null;
        return hasRestarted && losesNothing ? [record.Node] : [];
    }

    /// <summary>The standbys that may have confirmed a write beyond the floor, and have not shown what they have.</summary>
    private List<string> UnheardStandbys(PrimaryRecord record, List<string> answered)
    {
        var heard = answered.Where(node => record.IsInMemory || RankOf(node) is not null);
        return [.. nodes.Except(heard, StringComparer.Ordinal).Where(node => node != record.Node && !MarkOf(node).IsCovered)];
    }

    private bool HaveEveryWrite(List<string> latest, PrimaryRecord record, List<string> answered, List<string> unheard)
    {
        if (latest.Count == 0)
            return false;

        // The last primary has every write, unless its disk was restored. Another copy would show that.
        if (latest.Contains(record.Node))
            return answered.Count > 1 || unheard.TrueForAll(NeedsRebuild);

        // Asynchronous replication promises no more than the floor.
        if (!record.IsSynchronous)
            return true;

        // Any standby may have been the only one to confirm a write.
        return unheard.Count == 0;
    }

    private bool IsOnOtherHistory(string node, CopyReading copy, PrimaryRecord record)
    {
        var depth = record.DepthOf(copy.Position.History, copy.Parent);
        if (depth < 0 || IsAbandoned(node, depth))
            return true;

        // Two servers that are promoted without knowing of each other choose the same timeline number.
        return copy.Forks is [.., var fork] && !record.MayBeginAt(depth, fork);
    }

    /// <summary>The copy has replayed writes that the next primary never had.</summary>
    private static bool HasOverrun(string node, CopyReading copy, PrimaryRecord record) =>
        copy.Applied > record.EndOf(record.DepthOf(copy.Position.History, copy.Parent), node);

    private bool IsActive(string node) => FactsOf(node)?.Phase is not (null or CopyPhase.Stopped or CopyPhase.NeedsRebuild);

    private bool NeedsRebuild(string node) => FactsOf(node)?.Phase == CopyPhase.NeedsRebuild;

    private IEnumerable<AttributeValue> Changed(IEnumerable<CopyMark> marks) =>
        marks.Where(mark => mark != MarkOf(mark.Node)).Select(mark => mark.ToValue());

    private CopyState StateOf(string node) => CopyState.In(table, clone, node);

    private bool HasAnswered(string node, ulong? round) => StateOf(node) is { Role: CopyRole.Secondary, Failed: false }
        && FactsOf(node) is { Phase: CopyPhase.Comparable } facts && facts.Round == (round ?? facts.Round);

    /// <summary>The copy has forked from the last primary's history, and that primary has not recorded later writes of its own.</summary>
    private bool WasPromotedByHand(string node) => FactsOf(node) is { Phase: CopyPhase.NeedsRebuild } facts
        && facts.Parent == Record!.Floor.History && MarkOf(node) is { IsCovered: false, LastHistory: null };

    private bool IsAbandoned(string node, int depth) => MarkOf(node).LastHistory is { } last && depth > Record!.DepthOf(last);

    /// <summary>An accepted copy may precede the mark's history, and will then begin another one of that name.</summary>
    private bool EndsEarlier(CopyMark mark, int depth) =>
        IsAbandoned(mark.Node, depth) && (Record!.Stage != PrimaryStage.Accepted || Record.DepthOf(mark.LastHistory!) >= 0);

    /// <summary>Null: its history is not one of the record's.</summary>
    private (bool WasPromoted, ulong Offset, int Depth)? RankOf(string node) => RankOf(node, offset: null);

    /// <param name="offset">In place of the copy's position.</param>
    private (bool WasPromoted, ulong Offset, int Depth)? RankOf(string node, ulong? offset) =>
        FactsOf(node) is { } facts && Record!.DepthOf(facts.Position.History, facts.Parent) is >= 0 and var depth
        && !IsAbandoned(node, depth)
            ? (depth > Record.Forks.Count, Math.Min(offset ?? facts.Position.Offset, Record.EndOf(depth, node)), depth)
            : null;
}
