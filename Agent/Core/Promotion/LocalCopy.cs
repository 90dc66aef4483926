using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>
/// The state machine of this node's copy, in three parts: what the copy is (<see cref="CopyStage"/>), whether a group answers for its
/// role (<see cref="RoleTenure"/>), and how sure that role is (<see cref="RoleProof"/>). They change only here: by an action
/// (<see cref="Act"/>), by a monitor (<see cref="Take"/>), by a kill, or by one of the events whose names begin with "On".
/// </summary>
internal sealed class LocalCopy
{
    private readonly ServerMonitor _monitor;
    private readonly CopyTurns _turns;
    private readonly RoleTenure _tenure;
    private readonly RoleProof _proof;
    private CopyRecord? _record;
    private ulong _since;

    public LocalCopy(ICopyHost host, AttributeSession session)
    {
        Host = host;
        Session = session;
        Calls = new(host, session);
        _monitor = new(host, Calls, session);
        _record = host.LoadRecord();
        _since = _record?.Since ?? 0;
        _tenure = new(isHeld: _record?.Role == CopyRole.Primary);
        _proof = new(isProven: _record is not null);
        var state = new CopyState(_record?.Role ?? CopyRole.Stopped);
        _turns = IsCoordinated ? new QuorumTurns(host, Calls, session, state) : new CopyTurns(host, Calls, session, state);
        Watch = new(host, _turns, session, () => _tenure.IsLeaving);
    }

    public ICopyHost Host { get; }

    public AttributeSession Session { get; }

    public AgentCalls Calls { get; }

    public CopyWatch Watch { get; }

    public OcfResource Clone => Host.Clone;

    public Instant Now => Session.Clock.Now;

    public CopyState State => _turns.State;

    /// <value>
    /// A probe makes such OCF agents reset their attributes, so the copy is probed only while its role is in doubt. Any other copy is
    /// probed before each decision.
    /// </value>
    public bool IsCoordinated => Clone.Coordinated == true;

    public bool IsHealthy => State is { Role: not CopyRole.Stopped, Failed: false };

    public bool IsPrimary => State.Role == CopyRole.Primary;

    /// <value>A primary resource has promoted it or found it promoted.</value>
    public bool IsHeld => _tenure.IsHeld;

    /// <value>It may be primary, whatever its state says.</value>
    public bool IsInDoubt => _proof.IsInDoubt;

    /// <value>A promotion was killed and may still take effect, until the copy is seen stopped.</value>
    public bool HasKilledPromotion => _proof.HasKilledPromotion;

    /// <inheritdoc cref="CopyTurns.LeadsToPromotion"/>
    public bool AwaitsPromotion => _turns.LeadsToPromotion;

    /// <inheritdoc cref="CopyTurns.FailedNotice"/>
    public NoticeFailure? FailedNotice => _turns.FailedNotice;

    /// <value>While a failed primary restarts: its score before. A score that comes back would clear the group's failures.</value>
    public int? KeptScore { get; private set; }

    /// <value>When a monitor last showed that a demotion has worked.</value>
    public Instant DemotedAt { get; private set; } = Instant.Past;

    /// <value>After a failed recovery in place, or a yield: until when its next start lets another copy's promotion go first.</value>
    public Instant YieldsUntil { get; private set; } = Instant.Past;

    /// <value>It was stopped only so that another copy could be promoted. That is no failure, and its monitor starts it again.</value>
    public bool HasYielded { get; private set; }

    /// <value>It has failed because its disk hangs, and its processes have not been seen to end.</value>
    public bool HasHungDisk { get; private set; }

    public Instant MonitoredAt { get; private set; } = Instant.Past;

    /// <value>Of the last monitor.</value>
    public ResourceWord Word { get; private set; } = ResourceWord.Running($"running");

    /// <value>Why it must stay stopped; null: it may run.</value>
    public Sentence? Hold => !IsCoordinated ? null : Watch.Hold.Reason ?? CopyAttributes.BanIn(Session.Table, Clone.Name, Session.Node);

    public int? Score => CopyAttributes.ScoreIn(Session.Table, Clone.Name, Session.Node);

    /// <value>Why a promotion of this running standby would fail, and so only end a server that works.</value>
    public Sentence? PromotionObstacle
    {
        get
        {
            if (Host.Database is null || !IsHealthy || IsPrimary)
                return null;
            // The OCF agent begins a promotion with the checks of its monitor.
            return Word.IsImpaired ? Word.Detail : Watch.Reading?.WriteObstacle;
        }
    }

    private CopyStage Stage => new(State.Role, State.Failed);

    /// <summary>After the session has taken a new status.</summary>
    public void Follow()
    {
        Calls.Follow();
        (_turns as QuorumTurns)?.Follow();
        Watch.Follow();
    }

    /// <summary>The group with the primary role has started or monitored the copy, and so answers for a primary.</summary>
    public void OnRoleClaimed()
    {
        if (IsPrimary)
            _tenure.Claim();
        else
            _tenure.Release();
    }

    public void OnRoleReleased() => _tenure.Release();

    /// <summary>From now on, only a monitor or a kill proves that the copy is not primary.</summary>
    public void OnRoleDoubted() => _proof.Doubt();

    public void OnLeavingRole()
    {
        KeptScore = State.Failed ? Score : null;
        DemotedAt = Instant.Past;
        _tenure.BeginLeaving();
    }

    public void OnRoleLeft()
    {
        KeptScore = null;
        _tenure.EndLeaving();
    }

    public void OnDemotionProven() => DemotedAt = Now;

    public void OnStarting()
    {
        DemotedAt = Instant.Past;
        HasYielded = false;
        HasHungDisk = false;
    }

    public void OnRecoveryFailed() => YieldsUntil = Now + CopyTracker.RecoveryDeadline;

    public void OnYielded()
    {
        YieldsUntil = Now + CopyTracker.RecoveryDeadline;
        HasYielded = true;
    }

    /// <summary>The server counts as failed and is killed: a clean shutdown needs room, and sends its log to the standbys.</summary>
    public void OnMustBeKilled() => Enter(Stage with { Failed = true });

    public void OnDiskHung()
    {
        HasHungDisk = true;
        OnMustBeKilled();
    }

    /// <summary>Replication that works shows that a failed notification has done no harm.</summary>
    public void OnReplicating() => _turns.FailedNotice = null;

    /// <param name="objection">Asked when the turn has come; it can still prevent the action.</param>
    /// <param name="deadline">Unlike the timeout, it also counts the wait for the turn.</param>
    /// <param name="undo">Runs after a failure, while the copy still has its turn.</param>
    public async Routine<ActionResult> Act(CopyAction action, TimeSpan timeout, CancellationToken cancellation,
        Func<Routine<Sentence?>>? objection = null, Instant? deadline = null, Func<Routine>? undo = null)
    {
        if (await _turns.Begin(action, cancellation) is not { } step)
            return ActionResult.Failed(NoQuorum());
        if (objection is not null && await objection() is { } reason)
        {
            await _turns.End(step, State.Role, State.Failed, cancellation);
            return ActionResult.Failed(reason);
        }

        SaveRecord(record: null);
        Watch.Pause();
        if (action == CopyAction.Start)
        {
            _since = MemberSince();
            _turns.FailedNotice = null;
        }

        var verb = AgentCall.VerbOf(action);
        var couldNotRun = Word.CannotRun;
        var call = new AgentCall(verb, Shorten(timeout, deadline), step)
        {
            MayOverrun = deadline is null ? RecoveryPatience.For(action, Clone, Session) : null,
        };
        var end = await RunAction(action, call, cancellation);
        if (!end.Ok && undo is not null)
            await undo();
        if (action == CopyAction.Promote && WasKilled(end))
            _proof.OnPromotionKilled();
        var next = end.Ok ? Stage.AfterSuccess(action, IsCoordinated) : Stage.AfterFailure(action);
        Word = end.Ok ? RunningAs(next.Role) : end.Word;
        await _turns.End(step, next.Role, next.Failed, cancellation);
        Watch.Resume();
        Record();
        if (end.Ok)
            return ActionResult.Done;
        return ActionResult.Failed($"{verb}: {Word.Detail}") with
        {
            DidNothing = action == CopyAction.Start && WasNotAttempted(end, couldNotRun),
            Survivors = end.Survivors,
        };
    }

    public TimeSpan Shorten(TimeSpan timeout, Instant? deadline)
    {
        if (deadline is not { } end)
            return timeout;
        var ticksLeft = Math.Max(TimeSpan.TicksPerMillisecond, (end - Now).Ticks);
        return new(Math.Min(timeout.Ticks, ticksLeft));
    }

    /// <summary>Ends a server that its OCF agent would refuse to stop. The other copies get their notifications afterwards.</summary>
    /// <returns>False: only the OCF agent can stop it.</returns>
    public async Routine<bool> TryKill()
    {
        if (Host.Database is not { } database || !await ServerKill.IsNeeded(database))
            return false;
        if (!await database.Kill())
            return false;
        _proof.OnSeen(ResourceCondition.Stopped);
        _tenure.Release();
        Word = ResourceWord.Stopped($"not running");
        MarkStopped();
        return true;
    }

    /// <summary>Probes a copy whose role is not known, and returns the probe's result if there was one.</summary>
    public async Routine<ResourceWord?> Refresh(CancellationToken cancellation) =>
        IsInDoubt || !IsCoordinated ? await Verify(cancellation) : null;

    /// <summary>The caller takes "not running" as the end of the copy, also after a stop that failed.</summary>
    public async Routine<ResourceWord> Probe(CancellationToken cancellation)
    {
        if ((await Verify(cancellation)).Condition == ResourceCondition.Stopped)
            MarkStopped();
        return Word;
    }

    /// <summary>A probe, or with an interval a single monitor that works without quorum.</summary>
    public Routine<ResourceWord> Verify(CancellationToken cancellation, int intervalMs = 0) =>
        Verify(TimeSpan.FromMilliseconds(Clone.MonitorTimeoutMs), TimeSpan.FromMilliseconds(intervalMs), cancellation);

    /// <summary>The monitor of pgsqlms puts the same question to the server, and takes several times as long.</summary>
    public async Routine<ResourceWord> VerifyDemotion(CancellationToken cancellation)
    {
        if (Host.Database is not IDiskDatabase disk || await disk.Read() is not { IsPrimary: false })
            return await Verify(cancellation, Math.Max(1, Clone.MonitorIntervalMs));
        Take(new(OcfExit.Running, RunningAs(CopyRole.Secondary)), Stage);
        return Word;
    }

    /// <summary>
    /// Without quorum, the OCF agent of a coordinated copy cannot read its attributes, so only the server is asked. After the node has
    /// rejoined it is a probe, which restores the attributes.
    /// </summary>
    public async Routine<ResourceWord> Monitor(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (!IsCoordinated)
            return await Verify(longest, interval, cancellation);
        if (Session.Access != AttributeAccess.Current)
            return await CheckRole(cancellation);
        var since = MemberSince();
        var call = new AgentCall("monitor", longest) { Interval = since == _since ? interval : TimeSpan.Zero, Role = State.Role };
        var end = await _monitor.Run(call, State, cancellation);
        if (cancellation.IsCancellationRequested || !Session.IsOnline)
            return Word;
        if (end.Word.IsUnasked && IsHealthy)
            return KeepStage(end.Word);
        _since = since;
        Take(end, Stage);
        return Word;
    }

    public Sentence NoQuorum() => $"no quorum confirms the attributes of {Clone.Name}";

    private static bool WasKilled(AgentResult end) => end.ExitCode is not (>= 0 and < 128);

    private static ResourceWord RunningAs(CopyRole role) =>
        ResourceWord.Running(role == CopyRole.Primary ? (Sentence)$"running as promoted" : $"running");

    /// <summary>No OCF agent, or: invalid arguments, not implemented, no permission, not installed, not configured.</summary>
    private bool WasNotAttempted(AgentResult end, bool couldNotRun) =>
        end.ExitCode is null ? Word.CannotRun : couldNotRun && end.ExitCode is >= 2 and <= 6;

    private async Routine<ResourceWord> Verify(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        // A copy that is not coordinated is judged by this monitor alone.
        var before = IsCoordinated ? Stage : CopyStage.Stopped;
        if (!IsCoordinated)
            _proof.Doubt();
        var end = await _monitor.Run(new("monitor", longest) { Interval = interval }, State, cancellation);
        Take(end, before);
        if (before.Role == CopyRole.Stopped)
            _since = 0;
        return Word;
    }

    /// <summary>Only a clear answer counts, so that a slow or busy standby survives a pause of the network.</summary>
    private async Routine<ResourceWord> CheckRole(CancellationToken cancellation)
    {
        var before = Stage;
        if (!IsHealthy || IsPrimary || Host.Database is not { } database)
            return Word;
        var reading = await database.Read();
        if (reading is { IsPrimary: true } && !cancellation.IsCancellationRequested && Stage == before)
            Take(new(OcfExit.Promoted, RunningAs(CopyRole.Primary)), before);
        return Word;
    }

    private void MarkStopped()
    {
        HasHungDisk = false;
        if (State.Role == CopyRole.Stopped)
            return;
        _turns.Change(CopyState.Stopped);
        Watch.Resume();
        Record();
    }

    private async Routine<AgentResult> RunAction(CopyAction action, AgentCall call, CancellationToken cancellation)
    {
        var run = Calls.Run(call, cancellation);
        if (action is CopyAction.Demote or CopyAction.Stop && Host.Database is IDiskDatabase stopping)
            _ = ArchiverDeadline.Enforce(run, stopping, Session.Clock);
        var end = await run;
        if (action == CopyAction.Promote && end.Ok && Host.Database is IDiskDatabase promoted)
            _ = promoted.FinishPromotion();
        if (action == CopyAction.Promote && end.Ok && !await Watch.RecordPromotion())
            return AgentResult.Unfinished($"the new primary could not be recorded");
        if (!end.Ok && Host.Database is IDiskDatabase failed && await failed.LastWords() is { Length: > 0 } words)
            return end with { Word = end.Word with { Detail = Sentence.Verbatim(words) } };
        return end;
    }

    private ulong MemberSince() => Session.Table.Member(Session.Node)?.Since ?? 0;

    private void Take(AgentResult monitor, CopyStage before)
    {
        Word = monitor.Word;
        MonitoredAt = Now;
        _proof.OnSeen(Word.Condition);
        Enter(before.AfterMonitor(monitor, IsHeld));
        Record();
    }

    private ResourceWord KeepStage(ResourceWord unasked)
    {
        Word = unasked.AfterRunning(isServed: () => false);
        Host.Changed();
        return Word;
    }

    private void Enter(CopyStage stage) => _turns.Change(State with { Role = stage.Role, Failed = stage.Failed });

    /// <summary>The agent's next process takes over a healthy copy whose role is certain, and probes any other.</summary>
    private void Record()
    {
        var record = IsHealthy && !IsInDoubt ? new CopyRecord(State.Role, _since) : null;
        if (record != _record)
            SaveRecord(record);
        Host.Changed();
    }

    private void SaveRecord(CopyRecord? record)
    {
        _record = record;
        Host.SaveRecord(record);
    }
}
