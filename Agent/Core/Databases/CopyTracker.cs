using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>The state machine of one node's copy. It turns readings of the server into a phase, and into writes of the record.</summary>
public sealed class CopyTracker(string node)
{
    /// <summary>For a failed primary to come back, and for every copy to give its position.</summary>
    public static readonly TimeSpan RecoveryDeadline = TimeSpan.FromSeconds(10);

    /// <summary>A standby may lag by this much, and standbys get this long to connect to a new primary.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(6);

    private RecordKeeper _keeper = new(node);
    private CommitPolicy _commits = new(node);
    private ReplayProgress _replay = new(Tolerance);
    private Instant _vacantSince = Instant.Never;
    private Instant _unwellSince = Instant.Never;
    private (ulong Floor, Instant Until) _goal = (ulong.MaxValue, Instant.Past);

    public CopyFacts Facts { get; private set; } = new(CopyPhase.Stopped);

    /// <value>There has been no primary for longer than the deadline.</value>
    public bool IsLate { get; private set; }

    /// <value>It has been behind, or as primary unable to commit, for longer than a failover explains.</value>
    public bool IsUnwell { get; private set; }

    /// <value>It serves as primary, although another copy has succeeded it.</value>
    public bool IsStray { get; private set; }

    /// <value>How long a primary's commits wait for a standby. Null: for ever.</value>
    public TimeSpan? Patience { get; set; }

    /// <value>Neither clients nor standbys reach it as primary.</value>
    public bool HasLostVip { get; set; }

    /// <value>To be carried out once all writes of the last <see cref="Take"/> are stored.</value>
    public SettingChange Setting { get; private set; }

    /// <value>Of a primary that gives no reading, for the next <see cref="Take"/>.</value>
    public ServerPulse Pulse { get; set; } = ServerPulse.None;

    internal DiskStall Stall { get; private set; } = new();

    public bool ReplayStandsStill => _replay.StandsStill;

    /// <summary>The server has begun or ended an action, so earlier readings no longer hold.</summary>
    /// <param name="held">What was found in a copy that needs a rebuild.</param>
    public void Enter(CopyPhase phase, CopyReading? held = null)
    {
        Facts = new(phase, Parent: held?.Parent ?? CopyFacts.Unknown);
        IsLate = false;
        IsUnwell = false;
        IsStray = false;
        _keeper = new(node);
        _commits = new(node);
        Setting = SettingChange.None;
        Stall = new();
        _replay = new(Tolerance);
        _goal = (ulong.MaxValue, Instant.Past);
        _vacantSince = Instant.Never;
        _unwellSince = Instant.Never;
    }

    /// <summary>While the server runs.</summary>
    /// <param name="copies">From a table that was committed before the reading began.</param>
    /// <param name="reading">Null: the server does not answer.</param>
    /// <param name="holdsRole">The cluster has promoted it.</param>
    /// <returns>To be stored in this order, up to the first write that fails.</returns>
    public IReadOnlyList<AttributeValue> Take(CopyComparison copies, CopyReading? reading, bool holdsRole, Instant now)
    {
        var isVacant = !holdsRole && (copies.Primary is null || copies.Round > 0);
        _vacantSince = isVacant ? Instant.Min(_vacantSince, now) : Instant.Never;
        IsLate = isVacant && now - _vacantSince >= RecoveryDeadline;
        Facts = holdsRole ? JudgePrimary(copies, reading, now) : JudgeStandby(copies, reading, isVacant, now);
        var isUnwell = holdsRole ? AwaitsStandby(reading) : Facts.Phase == CopyPhase.Behind;
        // The standby has no fault, but it cannot take over until its primary has ended the mark.
        if (Facts.Phase == CopyPhase.Replicating && copies.Record is { IsAlone: true })
            Facts = new(CopyPhase.Behind);
        _unwellSince = isUnwell ? Instant.Min(_unwellSince, now) : Instant.Never;
        IsUnwell = isUnwell && now - _unwellSince >= Tolerance;

        Setting = holdsRole ? SettingChange.None : _commits.OfStandby(reading, Patience, now);
        if (holdsRole)
            return reading is { IsPrimary: true } ? KeepRecord(copies, reading, now) : [];
        // An agent that tells no facts has promoted its copy, and keeps no record.
        return copies is { Record: not null, Primary: { } primary } && copies.FactsOf(primary) is null
            ? [new(PrimaryRecord.KeyOf(copies.Clone), Value: null)]
            : [];
    }

    /// <inheritdoc cref="CommitPolicy.OnChanged"/>
    public void OnSettingChanged(SettingChange change, Instant now) => _commits.OnChanged(change, now);

    private List<AttributeValue> KeepRecord(CopyComparison copies, CopyReading reading, Instant now)
    {
        IsStray = copies.IsStray(node, reading);
        if (IsStray)
            return [];
        var decision = _commits.OfPrimary(copies, reading, Patience, mayNeedSuccessor: HasLostVip || Stall.HasBegun, now);
        Setting = decision.Change;
        return _keeper.Advance(copies, reading, decision, HasLostVip, now);
    }

    private bool AwaitsStandby(CopyReading? own) =>
        own is { NeededStandbys: > 0 } && (own.ReadyStandbys < own.NeededStandbys || _commits.HasMuteStandby);

    private CopyFacts JudgePrimary(CopyComparison copies, CopyReading? reading, Instant now)
    {
        var otherDiskWorks = copies.Nodes.Any(other => copies.FactsOf(other) is { Phase: CopyPhase.Replicating, Disk: CopyDisk.Works });
        Stall.Take(reading, Pulse, otherDiskWorks, now);
        return new(CopyPhase.Primary) { Disk = Stall.IsLasting ? CopyDisk.Hangs : CopyDisk.Untested };
    }

    private CopyFacts JudgeStandby(CopyComparison copies, CopyReading? reading, bool isVacant, Instant now)
    {
        if (reading is null)
            return new(isVacant || copies.Record is null ? CopyPhase.Recovering : CopyPhase.Behind);
        if (copies.FaultOf(node, reading) is not null)
            return new(CopyPhase.NeedsRebuild, Parent: reading.Parent);
        if (isVacant)
            return OfferForComparison(copies, reading);

        _replay.Take(reading, now);
        var receives = reading.IsStreaming && KeepsUp(copies.Record, reading, now);
        var couldTakeOver = receives && !_replay.StandsStill && reading.WriteObstacle is null;
        return new(couldTakeOver ? CopyPhase.Replicating : CopyPhase.Behind);
    }

    private CopyFacts OfferForComparison(CopyComparison copies, CopyReading reading)
    {
        if (reading.IsRecovering)
            return new(CopyPhase.Recovering);
        if (reading.IsEmpty && HasLostData(copies.Record, reading))
            return new(CopyPhase.NeedsRebuild);
        if (reading.IsPrimary)
            return new(CopyPhase.Recovering);
        return new(CopyPhase.Comparable, reading.Position, reading.Parent, copies.Round)
        {
            Database = IdentifierOf(reading),
            Applied = copies.Record is { IsAlone: true } && reading.Applied < reading.Position.Offset ? reading.Applied : null,
        };
    }

    private static string IdentifierOf(CopyReading reading) => reading switch
    {
        { IsInMemory: false } => reading.Database,
        { IsEmpty: true } => CopyFacts.Empty,
        _ => CopyFacts.Filled,
    };

    /// <summary>Of an empty server: it has restarted without its files, and would empty the others.</summary>
    private bool HasLostData(PrimaryRecord? record, CopyReading reading) =>
        record is { IsPersistent: true, IsEmpty: false } && record.Node == node && record.DepthOf(reading.Position.History) < 0;

    private bool KeepsUp(PrimaryRecord? record, CopyReading reading, Instant now)
    {
        var floor = record?.Floor.Offset ?? 0;
        if (reading.Position.Offset >= Math.Min(floor, _goal.Floor))
            _goal = (floor, now + Tolerance);
        else if (now >= _goal.Until)
            _goal = (floor, Instant.Past);
        return now < _goal.Until;
    }
}
