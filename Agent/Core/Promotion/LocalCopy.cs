using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>
/// The state of this node's copy. It changes only here: by an action (<see cref="Act"/>), by a monitor (<see cref="Take"/>), by a kill,
/// or by one of the events whose names begin with "On".
/// </summary>
internal sealed class LocalCopy
{
    private readonly ServerMonitor _monitor;
    private CopyRecord? _record;
    private ulong _since;
    private bool _isLeavingRole;

    public LocalCopy(ICopyHost host, AttributeSession session)
    {
        Host = host;
        Session = session;
        Calls = new(host, session);
        _monitor = new(host, Calls, session);
        _record = host.LoadRecord();
        _since = _record?.Since ?? 0;
        IsHeld = _record?.Role == CopyRole.Primary;
        IsInDoubt = _record is null;
        var state = new CopyState(_record?.Role ?? CopyRole.Stopped);
        Turns = IsCoordinated ? new QuorumTurns(host, Calls, session, state) : new CopyTurns(host, Calls, session, state);
        Watch = new(host, Turns, session, () => _isLeavingRole);
    }

    public ICopyHost Host { get; }

    public AttributeSession Session { get; }

    public AgentCalls Calls { get; }

    public CopyTurns Turns { get; }

    public CopyWatch Watch { get; }

    public OcfResource Clone => Host.Clone;

    public Instant Now => Session.Clock.Now;

    public CopyState State => Turns.State;

    /// <value>
    /// A probe makes such OCF agents reset their attributes, so the copy is probed only while its role is in doubt. Any other copy is
    /// probed before each decision.
    /// </value>
    public bool IsCoordinated => Clone.Coordinated == true;

    public bool IsHealthy => State is { Role: not CopyRole.Stopped, Failed: false };

    public bool IsPrimary => State.Role == CopyRole.Primary;

    /// <value>A primary resource has promoted it or found it promoted.</value>
    public bool IsHeld { get; private set; }

    /// <value>It may be primary, whatever its state says.</value>
    public bool IsInDoubt { get; private set; }

    /// <value>A promotion was killed and may still take effect, until the copy is seen stopped.</value>
    public bool HasKilledPromotion { get; private set; }

    /// <value>While a failed primary restarts: its score before. A score that comes back would clear the group's failures.</value>
    public int? KeptScore { get; private set; }

    /// <value>When a monitor last showed that a demotion has worked.</value>
    public Instant DemotedAt { get; private set; } = Instant.Past;

    /// <value>After a failed recovery in place: until when its next start lets another copy's promotion go first.</value>
    public Instant YieldsUntil { get; private set; } = Instant.Past;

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

    /// <summary>The group with the primary role has started or monitored the copy, and so answers for a primary.</summary>
    public void OnRoleClaimed() => IsHeld = IsPrimary;

    public void OnRoleReleased() => IsHeld = false;

    /// <summary>From now on, only a monitor or a kill proves that the copy is not primary.</summary>
    public void OnRoleDoubted() => IsInDoubt = true;

    public void OnLeavingRole()
    {
        KeptScore = State.Failed ? Score : null;
        DemotedAt = Instant.Past;
        _isLeavingRole = true;
    }

    public void OnRoleLeft()
    {
        KeptScore = null;
        _isLeavingRole = false;
    }

    public void OnDemotionProven() => DemotedAt = Now;

    public void OnStarting() => DemotedAt = Instant.Past;

    public void OnRecoveryFailed() => YieldsUntil = Now + CopyTracker.RecoveryDeadline;

    /// <summary>A clean shutdown needs room, so the server counts as failed and is killed.</summary>
    public void OnDiskFull() => Turns.Change(State with { Failed = true });

    /// <param name="objection">Asked when the turn has come; it can still prevent the action.</param>
    /// <param name="deadline">Unlike the timeout, it also counts the wait for the turn.</param>
    /// <param name="undo">Runs after a failure, while the copy still has its turn.</param>
    public async Routine<ActionResult> Act(CopyAction action, TimeSpan timeout, CancellationToken cancellation,
        Func<Routine<Sentence?>>? objection = null, Instant? deadline = null, Func<Routine>? undo = null)
    {
        if (await Turns.Begin(action, cancellation) is not { } step)
            return ActionResult.Failed(NoQuorum());
        if (objection is not null && await objection() is { } reason)
        {
            await Turns.End(step, State.Role, State.Failed, cancellation);
            return ActionResult.Failed(reason);
        }

        Host.SaveRecord(_record = null);
        Watch.Pause();
        if (action == CopyAction.Start)
        {
            _since = MemberSince();
            Turns.FailedNotice = null;
        }

        var verb = AgentCall.VerbOf(action);
        var couldNotRun = Word.CannotRun;
        var end = await RunAction(action, new(verb, Shorten(timeout, deadline), step), cancellation);
        if (!end.Ok && undo is not null)
            await undo();
        HasKilledPromotion |= action == CopyAction.Promote && end.ExitCode is not (>= 0 and < 128);
        // A start or promotion that fails may have got half way.
        var role = action switch
        {
            CopyAction.Promote => CopyRole.Primary,
            CopyAction.Stop when end.Ok => CopyRole.Stopped,
            _ => end.Ok || action == CopyAction.Start ? CopyRole.Secondary : State.Role,
        };
        Word = end.Ok ? ResourceWord.Running(role == CopyRole.Primary ? (Sentence)$"running as promoted" : $"running") : end.Word;
        await Turns.End(step, role, !end.Ok || (action == CopyAction.Demote && IsCoordinated && State.Failed), cancellation);
        Watch.Resume();
        Record();
        return end.Ok ? ActionResult.Done : ActionResult.Failed($"{verb}: {Word.Detail}") with
        {
            // No OCF agent, or: invalid arguments, not implemented, no permission, not installed, not configured.
            DidNothing = action == CopyAction.Start
                && (end.ExitCode is null ? Word.CannotRun : couldNotRun && end.ExitCode is >= 2 and <= 6),
            Survivors = end.Survivors,
        };
    }

    public TimeSpan Shorten(TimeSpan timeout, Instant? deadline) => deadline is not { } end ? timeout
        : new(Math.Min(timeout.Ticks, Math.Max(TimeSpan.TicksPerMillisecond, (end - Now).Ticks)));

    /// <summary>Ends a server that its OCF agent would refuse to stop. The other copies get their notifications afterwards.</summary>
    /// <returns>False: only the OCF agent can stop it.</returns>
    public async Routine<bool> TryKill()
    {
        if (Host.Database is not { } database || !await database.Kill())
            return false;
        IsInDoubt = false;
        IsHeld = false;
        HasKilledPromotion = false;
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

    /// <summary>
    /// A coordinated copy skips it without quorum, since it is about to stop. After the node has rejoined it is a probe, which restores
    /// the attributes.
    /// </summary>
    public async Routine<ResourceWord> Monitor(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (!IsCoordinated)
            return await Verify(longest, interval, cancellation);
        if (Session.Access != AttributeAccess.Current)
            return Word;
        var since = MemberSince();
        var call = new AgentCall("monitor", longest) { Interval = since == _since ? interval : TimeSpan.Zero, Role = State.Role };
        var end = await _monitor.Run(call, State, cancellation);
        if (cancellation.IsCancellationRequested || !Session.IsOnline)
            return Word;
        _since = since;
        Take(end, State.Role);
        return Word;
    }

    public Sentence NoQuorum() => $"no quorum confirms the attributes of {Clone.Name}";

    private async Routine<ResourceWord> Verify(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        var before = IsCoordinated ? State.Role : CopyRole.Stopped;
        IsInDoubt |= !IsCoordinated;
        Take(await _monitor.Run(new("monitor", longest) { Interval = interval }, State, cancellation), before);
        _since = before == CopyRole.Stopped ? 0 : _since;
        return Word;
    }

    private void MarkStopped()
    {
        if (State.Role == CopyRole.Stopped)
            return;
        Turns.Change(CopyState.Stopped);
        Watch.Resume();
        Record();
    }

    private async Routine<AgentResult> RunAction(CopyAction action, AgentCall call, CancellationToken cancellation)
    {
        var run = Calls.Run(call, cancellation);
        if (action is CopyAction.Demote or CopyAction.Stop && Host.Database is IDiskDatabase stopping)
            _ = ArchiverDeadline.Enforce(run, stopping, Session.Clock);
        var end = await run;
        if (action == CopyAction.Promote && end.Ok && !await Watch.RecordPromotion())
            return AgentResult.Unfinished($"the new primary could not be recorded");
        if (!end.Ok && Host.Database is IDiskDatabase failed && await failed.LastWords() is { Length: > 0 } words)
            return end with { Word = end.Word with { Detail = Sentence.Verbatim(words) } };
        return end;
    }

    private ulong MemberSince() => Session.Table.Member(Session.Node)?.Since ?? 0;

    /// <param name="before">A copy that has failed keeps this role until its stop.</param>
    private void Take(AgentResult monitor, CopyRole before)
    {
        Word = monitor.Word;
        MonitoredAt = Now;
        var (role, failed) = monitor.ExitCode switch
        {
            OcfExit.Running or OcfExit.Degraded => (CopyRole.Secondary, false),
            OcfExit.Promoted or OcfExit.DegradedPromoted => (CopyRole.Primary, before == CopyRole.Secondary && !IsHeld),
            OcfExit.FailedPromoted => (CopyRole.Primary, true),
            _ when before == CopyRole.Stopped && (monitor.ExitCode == OcfExit.NotRunning || Word.CannotRun) => (CopyRole.Stopped, false),
            _ => (before == CopyRole.Stopped ? CopyRole.Secondary : before, true),
        };
        IsInDoubt &= Word.Condition == ResourceCondition.Unknown;
        HasKilledPromotion &= Word.Condition != ResourceCondition.Stopped;
        Turns.Change(State with { Role = role, Failed = failed });
        Record();
    }

    private void Record()
    {
        if ((IsHealthy && !IsInDoubt ? new CopyRecord(State.Role, _since) : null) is var record && record != _record)
            Host.SaveRecord(_record = record);
        Host.Changed();
    }
}
