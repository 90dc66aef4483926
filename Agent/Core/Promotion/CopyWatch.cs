using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Reads a copy's database every second, and carries out what <see cref="CopyTracker"/> makes of that.</summary>
/// <param name="isRestarting">The copy starts again at once after its stop, so a comparison should wait for it.</param>
internal sealed class CopyWatch(ICopyHost host, CopyTurns turns, AttributeSession session, Func<bool> isRestarting)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly CopyTracker _tracker = new(session.Node);
    private readonly DiskTest _diskTest = new(session.Clock);
    private (string? Primary, ulong Round, bool IsAlone, int Leaving) _seen;
    private bool _hasToldOfDisk;
    private Instant _allStoppedSince = Instant.Never;

    /// <summary>Rises with each action, which voids the readings and writes that are under way.</summary>
    private int _generation;

    public bool IsPaused { get; private set; }

    public CopyHold Hold { get; } = new(session.Node);

    public CommitMode Commits { get; } = new(host, session);

    /// <value>The latest one while the server runs.</value>
    public CopyReading? Reading { get; private set; }

    /// <value>The folder of the data whose disk was full at the last look, if any.</value>
    public string? FullFolder { get; private set; }

    public CopyPhase Phase => _tracker.Facts.Phase;

    public bool IsLate => _tracker.IsLate;

    /// <value>It is the primary, does not answer, and shows no sign of work.</value>
    public bool Hangs { get; private set; }

    public bool IsUnwell => _tracker.IsUnwell;

    public bool IsStray => _tracker.IsStray;

    public bool ReplayStandsStill => _tracker.ReplayStandsStill;

    public DiskStall Stall => _tracker.Stall;

    /// <value>No copy has run or been starting for longer than a recovery takes.</value>
    public bool AreAllStopped { get; private set; }

    public CopyComparison Copies => new(session.Table, host.Clone.Name, host.Nodes) { Unseen = session.UnseenCopies, Era = session.Era };

    private CopyFacts Facts =>
        Phase == CopyPhase.Replicating && _hasToldOfDisk ? _tracker.Facts with { Disk = CopyDisk.Works } : _tracker.Facts;

    private CopyRewind Rewind => field ??= new(host, session, Hold);

    private RoutineJob Looks => field ??= new(session.Clock, Look);

    public void Begin()
    {
        Resume();
        Repeat();
    }

    /// <summary>Before anything that changes the server's role.</summary>
    public void Pause() => Enter(isPaused: true);

    public void Resume()
    {
        Enter(isPaused: false);
        Looks.Request();
    }

    /// <summary>After each new table. A failover waits for the next reading, and so do commits that have lost their standby.</summary>
    public void Follow()
    {
        var copies = Copies;
        Hold.Follow(copies.Record);
        Rewind.Follow();
        var leaving = Commits.Patience is null ? 0 : copies.Nodes.Count(node => copies.IsStopping(node) || copies.IsStopped(node));
        var before = _seen;
        _seen = (copies.Primary, copies.Round, copies.Record?.IsAlone == true, leaving);
        if (before != _seen)
            Looks.Request();
    }

    public CopyRating Rate(int? score, ulong? round = null, bool? isLate = null) => host.Database is null ? new(score, [])
        : CopyRatings.Of(Copies, session.Node, Phase, score, round, isLate ?? IsLate);

    /// <summary>For a promotion, which one slow answer must not fail.</summary>
    public async Routine<CopyReading?> ReadPatiently()
    {
        for (var tries = 0; tries < 5 && host.Database is { } database; tries++)
        {
            if (await database.Read() is { } reading)
                return reading;
        }

        return null;
    }

    /// <summary>Before clients and standbys reach a new primary, the record names its history.</summary>
    public async Routine<bool> RecordPromotion() => host.Database is null || (await ReadPatiently() is { IsPrimary: true } reading
        ? await session.Store(Track(Copies, reading, holdsRole: true, hasLostVip: false))
        : Copies.Record is null);

    /// <summary>Makes the hold of a stopped copy that has diverged outlast this agent. The next look repeats a failed attempt.</summary>
    public async Routine NoteDivergence()
    {
        var isAtRest = Hold.Rebuilder is null && turns.State.Role == CopyRole.Stopped;
        if (isAtRest && Hold.Unnoted != Divergence.None && host.Database is IDiskDatabase disk)
            await disk.NoteDivergence(Hold.Unnoted);
    }

    private void TrackStandstill()
    {
        var now = session.Clock.Now;
        var areStopped = Copies.AreAllStopped;
        _allStoppedSince = areStopped ? Instant.Min(_allStoppedSince, now) : Instant.Never;
        AreAllStopped = areStopped && now - _allStoppedSince >= CopyTracker.RecoveryDeadline;
    }

    private void Enter(bool isPaused)
    {
        (IsPaused, _generation, Reading) = (isPaused, _generation + 1, null);
        Hangs = false;
        _tracker.Enter(PhaseWithoutReading(), Hold.Reading);
        Publish();
    }

    private CopyPhase PhaseWithoutReading() => turns.State switch
    {
        { Role: CopyRole.Primary } => CopyPhase.Primary,
        _ when Hold.NeedsRebuild => CopyPhase.NeedsRebuild,
        { Role: CopyRole.Stopped } when !IsPaused && !isRestarting() => CopyPhase.Stopped,
        _ => CopyPhase.Recovering,
    };

    private void Repeat()
    {
        Looks.Request();
        TestDisk();
        session.Clock.After(Interval, Repeat);
    }

    /// <summary>Apart from the looks, which may hang with the disk, and would then leave the last success standing.</summary>
    private void TestDisk()
    {
        if (Phase == CopyPhase.Replicating && host.Database is IDiskDatabase disk && PrimaryHangs(Copies))
            _ = _diskTest.Repeat(disk);
        if (_hasToldOfDisk != _diskTest.Passes)
        {
            _hasToldOfDisk = _diskTest.Passes;
            Publish();
        }

        static bool PrimaryHangs(CopyComparison copies) => copies.Primary is { } node && copies.FactsOf(node)?.Disk == CopyDisk.Hangs;
    }

    private async Routine Look()
    {
        if (host.Database is not { } database || IsPaused || session.Access != AttributeAccess.Current)
            return;
        var (generation, copies, state) = (_generation, Copies, turns.State);
        var runs = state is { Role: not CopyRole.Stopped, Failed: false };
        var reading = runs ? await database.Read() : null;
        var isSilentPrimary = runs && reading is null && state.Role == CopyRole.Primary;
        _tracker.Pulse = isSilentPrimary && database is IDiskDatabase silent ? await silent.TakePulse() : ServerPulse.None;
        var hangs = isSilentPrimary && database is IDiskDatabase && await ServerHang.IsShown(database, _tracker.Pulse);
        var files = database is IDiskDatabase disk ? await disk.LookAtFiles() : null;
        // A standby may have followed a promotion that the earlier table does not show.
        if (generation != _generation || state.Role != turns.State.Role || copies.Record?.Floor.History != Copies.Record?.Floor.History)
            return;
        var before = (IsLate, Hold.Reason is null, Reading?.WriteObstacle);
        Reading = reading;
        Hangs = hangs;
        FullFolder = files?.FullFolder;
        TrackStandstill();
        if (files is not null)
            Hold.Review(files, copies, reading);
        if (files is not null && turns.State is { Role: CopyRole.Stopped, Wants: CopyAction.None })
            Rewind.BeginIfDue(Copies, files);
        if (!runs)
            _tracker.Enter(PhaseWithoutReading(), Hold.Reading);
        var hasLostVip = session.TroubleOf(host.Clone.Name) != RoleTrouble.None;
        var writes = runs ? Track(copies, reading, holdsRole: state.Role == CopyRole.Primary, hasLostVip) : [];
        var isStored = await session.Store(writes.TakeWhile(_ => generation == _generation));
        if (isStored && generation == _generation)
            await ChangeSetting(copies.Nodes);
        var isRightfulPrimary = Phase == CopyPhase.Primary && !IsStray;
        var isStillCurrent = isStored && generation == _generation;
        if (isRightfulPrimary && isStillCurrent && reading is not null)
            await Commits.Settle(copies, reading);
        Publish();
        if (before != (IsLate, Hold.Reason is null, Reading?.WriteObstacle))
            host.Changed();
        if (!runs)
            await NoteDivergence();
    }

    private IReadOnlyList<AttributeValue> Track(CopyComparison copies, CopyReading? reading, bool holdsRole, bool hasLostVip)
    {
        _tracker.Patience = Commits.Patience;
        _tracker.HasLostVip = hasLostVip;
        return _tracker.Take(copies, reading, holdsRole, session.Clock.Now);
    }

    private async Routine ChangeSetting(IReadOnlyList<string> nodes)
    {
        var change = _tracker.Setting;
        if (change == SettingChange.None)
            Commits.ForgetRefusal();
        if (change == SettingChange.None || host.Database is not IDiskDatabase disk)
            return;
        var generation = _generation;
        var isChanged = await Commits.SetStandbys(disk, change == SettingChange.Clear ? [] : nodes);
        if (isChanged && generation == _generation)
            _tracker.OnSettingChanged(change, session.Clock.Now);
    }

    private void Publish() => turns.Change(turns.State with { Facts = host.Database is null ? null : Facts.ToText() });
}
