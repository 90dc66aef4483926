using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Attributes;
using ClusterPortal.Agent.Host.Programs;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>
/// This node's copy of a coordinated clone, and the role that its actions and monitors have shown. It is probed only while that role is
/// in doubt, because a probe makes these OCF agents reset their attributes. Callers hold <see cref="Busy"/>.
/// </summary>
internal sealed class CoordinatedCopy : IDisposable
{
    private readonly CopySurroundings _around;
    private readonly string _recordFile;
    private CopyRecord? _record;
    private ulong _since;

    public CoordinatedCopy(OcfResource clone, CopySurroundings around)
    {
        (_around, _recordFile, Agent) = (around, Path.Combine(around.RunFolder, clone.Name + ".role"), new(clone, around));
        _record = CopyRecord.Read(_recordFile);
        (_since, IsHeld, IsInDoubt) = (_record?.Since ?? 0, _record?.Role == CopyRole.Primary, _record is null);
        Turns = new(clone.Name, Agent, Client, new(_record?.Role ?? CopyRole.Stopped));
        Watch = new(clone.Name, Agent, Turns, around);
        Watch.Begin();
    }

    public Lock Busy { get; } = new();

    public CopyAgent Agent { get; }

    public CopyTurns Turns { get; }

    public CopyWatch Watch { get; }

    public OcfResource Clone => Agent.Clone;

    public CopyState State => Turns.State;

    public bool IsHealthy => State is { Role: not CopyRole.Stopped, Failed: false };

    /// <value>It is stopped, and no start is under way. From any thread.</value>
    public bool IsIdle => State is { Role: CopyRole.Stopped, Wants: CopyAction.None } && !Watch.IsPaused;

    /// <value>A primary resource has promoted it or found it promoted.</value>
    public bool IsHeld { get; set; }

    /// <value>It may be primary, whatever its state says.</value>
    public bool IsInDoubt { get; set; }

    /// <value>While a failed primary restarts: its score before. A score that comes back would clear the group's failures.</value>
    public int? KeptScore { get; set; }

    /// <value>When a monitor last showed that a demotion has worked.</value>
    public Instant DemotedAt { get; set; } = Instant.Past;

    public Instant MonitoredAt { get; private set; } = Instant.Past;

    public AttributeClient Client => _around.Client;

    /// <value>Of the last monitor.</value>
    public ResourceWord Word { get; private set; } = ResourceWord.Running($"running");

    /// <summary>As in Pacemaker, a transient score hides a permanent one.</summary>
    public int? ScoreIn(AttributeTable table, string? node = null)
    {
        var key = new AttributeKey(AttributeScope.Transient, node ?? Client.Node, "master-" + Clone.Name);
        return (table.Find(key) ?? table.Find(key with { Scope = AttributeScope.Permanent }))?.Value is { } score
            ? PromotableCopies.Parse(score)
            : null;
    }

    /// <param name="objection">Asked when the turn has come; it can still prevent the action.</param>
    public ActionResult Act(CopyAction action, TimeSpan longest, CancellationToken cancellation, Func<Sentence?>? objection = null)
    {
        if (Turns.Begin(action, cancellation) is not { } step)
            return ActionResult.Failed(NoQuorum());
        if (objection?.Invoke() is { } reason)
        {
            Turns.End(step, State.Role, State.Failed, cancellation);
            return ActionResult.Failed(reason);
        }

        CopyRecord.Write(_recordFile, _record = null);
        Watch.Pause();
        if (action == CopyAction.Start)
            (_since, Agent.Refused, Turns.FailedNotice) = (MemberSince(), null, null);
        var verb = NotifyVariables.Verb(action);
        var end = Agent.Run(new(verb, longest, TimeSpan.Zero), step, role: null, cancellation);
        if (action == CopyAction.Promote && end.Ok && !Watch.RecordPromotion())
            end = new(ExitCode: null, "", "", $"the new primary could not be recorded");
        // A start or promotion that fails may have got half way.
        var role = action switch
        {
            CopyAction.Promote => CopyRole.Primary,
            CopyAction.Stop when end.Ok => CopyRole.Stopped,
            _ => end.Ok || action == CopyAction.Start ? CopyRole.Secondary : State.Role,
        };
        Word = end.Ok ? ResourceWord.Running(role == CopyRole.Primary ? (Sentence)$"running as promoted" : $"running") : Read(end);
        Turns.End(step, role, !end.Ok || (action == CopyAction.Demote && State.Failed), cancellation);
        Watch.Resume();
        Record();
        return end.Ok ? ActionResult.Done : ActionResult.Failed($"{verb}: {Word.Detail}") with
        {
            DidNothing = end.Missing,
            Interrupted = end.ExitCode is not (>= 0 and < 128),
            Survivors = end.Survivors,
        };
    }

    /// <summary>Ends a server that its OCF agent would refuse to stop. The other copies get their notifications afterwards.</summary>
    /// <returns>False: only the OCF agent can stop it.</returns>
    public bool TryKill()
    {
        if (Agent.Server is not PostgresServer postgres || !postgres.Processes.End())
            return false;
        (IsInDoubt, IsHeld, Word) = (false, false, ResourceWord.Stopped($"not running"));
        MarkStopped();
        return true;
    }

    public void MarkStopped()
    {
        if (State.Role == CopyRole.Stopped)
            return;
        Watch.Pause();
        Turns.Change(state => CopyState.Stopped with { Facts = state.Facts });
        Watch.Resume();
        Record();
    }

    /// <summary>Tells the core of a changed rating or hold, ahead of the result that it explains.</summary>
    public void Announce() => _around.Changed();

    /// <summary>A probe, or with an interval a single monitor that works without quorum.</summary>
    public ResourceWord Verify(CancellationToken cancellation, int intervalMs = 0)
    {
        var task = new ProgramTask("monitor", TimeSpan.FromMilliseconds(Clone.MonitorTimeoutMs), TimeSpan.FromMilliseconds(intervalMs));
        var wasStopped = State.Role == CopyRole.Stopped;
        Take(RunMonitor(task, role: null, cancellation));
        _since = wasStopped ? 0 : _since;
        return Word;
    }

    /// <summary>
    /// Skipped without quorum, since the copy is about to stop. After the node has rejoined it is a probe, which restores the attributes.
    /// </summary>
    public ResourceWord Monitor(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (Client.Access != AttributeAccess.Current)
            return Word;
        var since = MemberSince();
        var end = RunMonitor(new("monitor", longest, since == _since ? interval : TimeSpan.Zero), State.Role, cancellation);
        if (cancellation.IsCancellationRequested || !Client.IsOnline)
            return Word;
        _since = since;
        Take(end);
        return Word;
    }

    public Sentence NoQuorum() => $"no quorum confirms the attributes of {Clone.Name}";

    public void Dispose()
    {
        Watch.Dispose();
        Turns.Dispose();
    }

    private static ResourceWord Read(ProgramEnd end) => end switch
    {
        { Missing: true } => ResourceWord.NotInstalled(end.Reason),
        { ExitCode: null } => ResourceWord.Unknown(end.Said is "" ? end.Reason : $"{end.Reason}: {end.Said}"),
        _ => OcfAgent.Read(end),
    };

    /// <summary>After a crash, pgsqlms reports a failed server for ever, although none runs.</summary>
    private ProgramEnd RunMonitor(ProgramTask task, CopyRole? role, CancellationToken cancellation) =>
        Agent.Server is PostgresServer { Processes.AreGone: true } ? new(ExitCode: 7, "", "")
        : Agent.Run(task, step: null, role, cancellation);

    private ulong MemberSince() => Client.Table.Member(Client.Node)?.Since ?? 0;

    private void Take(ProgramEnd monitor)
    {
        var (wasStopped, isUnexpected) = (State.Role == CopyRole.Stopped, State.Role == CopyRole.Secondary && !IsHeld);
        (Word, MonitoredAt) = (Read(monitor), LeaseClock.Now);
        var (role, failed) = monitor.ExitCode switch
        {
            0 or 190 => (CopyRole.Secondary, false),
            8 or 191 => (CopyRole.Primary, isUnexpected),
            9 => (CopyRole.Primary, true),
            _ when wasStopped && (monitor.ExitCode == 7 || Word.CannotRun) => (CopyRole.Stopped, false),
            _ => (wasStopped ? CopyRole.Secondary : State.Role, true),
        };
        IsInDoubt &= Word.Condition == ResourceCondition.Unknown;
        Turns.Change(state => state with { Role = role, Failed = failed });
        Record();
    }

    private void Record()
    {
        if ((IsHealthy && !IsInDoubt ? new CopyRecord(State.Role, _since) : null) is var record && record != _record)
            CopyRecord.Write(_recordFile, _record = record);
        _around.Changed();
    }
}
