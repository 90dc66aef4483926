using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Daemon.Commands;

/// <summary>Carries out the steps of a cut-over, and <c>online</c> for a node that observes.</summary>
internal sealed class CutOverCommands(
    Observer observer, AgentMemory memory, LoopLifecycle loop, ReportBoard board, Release release, NodeCommands others)
{
    /// <summary>After this the answer is that the step is under way. The control socket and the portal wait 10 s.</summary>
    private static readonly TimeSpan LongestAnswer = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TurnLasts = TimeSpan.FromSeconds(20);
    private static readonly CommandResult UnderWay = new(Ok: true) { CutOver = new CutOverAnswer(null) };

    private readonly Retirement _retirement = new(observer.File);
    private readonly Dictionary<string, (Task<CommandResult> Result, Instant AskedAt)> _steps = new(StringComparer.Ordinal);
    private Guid _turnOf;
    private Instant _turnEnds = Instant.Past;

    public bool Observing => observer.Observing;

    public Task<CommandResult> StepAsync(AgentCommand command) => memory.Topology is null
        ? Task.FromResult(CommandResult.Refused($"The agent of {memory.Identity.Node} has not joined the cluster yet."))
        : RunAsync(command.Step ?? "", () => CarryOut(command));

    /// <summary>A portal names no operation if it only collects files.</summary>
    public Task<CommandResult> StepFromPortalAsync(AgentCommand command) =>
        Guid.TryParse(command.Target, out var operation) ? StepInTurnAsync(operation, command) : StepAsync(command);

    /// <summary>For one operation at a time: a second would take the first one's steps for a failure, and undo them.</summary>
    public async Task<CommandResult> StepInTurnAsync(Guid operation, AgentCommand command)
    {
        var isEnd = command.Step == CutOverStep.End;
        lock (_steps)
        {
            if (operation != _turnOf && LeaseClock.Now < _turnEnds)
                return CommandResult.Refused($"another take-over or hand-back runs. If it was killed, wait {TurnLasts.TotalSeconds} s.");
            _turnOf = operation;
            _turnEnds = isEnd ? Instant.Past : LeaseClock.Now + TurnLasts;
        }

        return isEnd ? new(Ok: true) : await StepAsync(command);
    }

    public Task<CommandResult> OnlineFromPortalAsync() =>
        observer.Observing ? OnlineAsync(force: false, "portal") : Task.FromResult(others.SetStandby(standby: false, "portal"));

    /// <param name="force">Also beside a predecessor, which then has to manage other addresses.</param>
    public Task<CommandResult> OnlineAsync(bool force, string by)
    {
        var node = memory.Identity.Node;
        if (observer is { Observing: true, ReasonToObserve: { } reason })
            return Task.FromResult(CommandResult.Refused(reason));
        if (observer.DeclaredStandby)
            return Task.FromResult(CommandResult.Refused($"The topology has {node} on standby. Remove that to end observing."));
        if (others.SetStandby(standby: false, by) is { Ok: false } refusal)
            return Task.FromResult(refusal);
        if (!force && Predecessor.Names(observer.Predecessors()) is [_, ..] names)
        {
            return Task.FromResult(CommandResult.Refused(
                $"{string.Join(", ", names)} runs or is enabled on {node}, which keeps observing. Use take-over, or disable it first."));
        }

        return RunAsync("online", () =>
        {
            if (observer.Observing)
                Join([], fresh: true);
            return Answer();
        });
    }

    // Asking for a step that is under way waits for that one. A result that nobody has fetched in time is stale.
    private async Task<CommandResult> RunAsync(string step, Func<CutOverAnswer> work)
    {
        Task<CommandResult> result;
        lock (_steps)
        {
            result = _steps.TryGetValue(step, out var known)
                && (!known.Result.IsCompleted || LeaseClock.Now < known.AskedAt + (3 * LongestAnswer))
                ? known.Result
                : Begin(work);
            _steps[step] = (result, LeaseClock.Now);
        }

        await ((Task)result).WaitAsync(LongestAnswer, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!result.IsCompleted)
            return UnderWay;
        lock (_steps)
            _steps.Remove(step);
        return await result;
    }

    private Task<CommandResult> Begin(Func<CutOverAnswer> work)
    {
        var done = new TaskCompletionSource<CommandResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        observer.Worker.Post(() =>
        {
            try
            {
                done.SetResult(observer.Released ? UnderWay : new CommandResult(Ok: true) { CutOver = work() });
            }
            catch (Exception e)
                when (e is CutOverException or KernelException or IOException or UnauthorizedAccessException or TimeoutException)
            {
                done.SetResult(new CommandResult(Ok: false, KeyedText.OrVerbatim(e.Message)));
            }
        });
        return done.Task;
    }

    private CutOverAnswer CarryOut(AgentCommand command)
    {
        observer.WaitForDecision();
        switch (command.Step)
        {
            case CutOverStep.Collect:
                var files = new PredecessorFiles("").Collect([.. observer.Predecessors(), .. observer.File.Record?.Retired ?? []]);
                return Answer() with { Files = files };
            case CutOverStep.Rehearse:
                var scripts = ConditionScripts.Read(memory.Topology!, memory.Identity.Node, memory.Redactor);
                return Answer() with { Conditions = observer.Rehearse(), Files = scripts };
            case CutOverStep.Release when !observer.Observing:
                release.Run();
                return new CutOverAnswer(null); // the next process answers
            case CutOverStep.Inspect when observer.Observing:
                observer.RecordMasters();
                observer.Look();
                break;
            case CutOverStep.Prepare or CutOverStep.Retire or CutOverStep.Adopt
                when observer is { Observing: true, ReasonToObserve: { } reason }:
                throw new CutOverException(reason);
            case CutOverStep.Prepare when observer.Observing:
                _retirement.Prepare();
                observer.RecordMasters();
                break;
            case CutOverStep.Retire when observer.Observing:
                observer.Distrust();
                _retirement.Retire();
                observer.Worker.Post(_retirement.Tidy);
                break;
            case CutOverStep.Adopt when observer.Observing:
                Adopt(command.Peers);
                break;
            case CutOverStep.Restore or CutOverStep.Resume when !observer.Observing && observer.Report is not null:
                throw new CutOverException($"This node still manages its groups. Run the step release first.");
            case CutOverStep.Restore when observer.Observing:
                _retirement.Restore();
                break;
            case CutOverStep.Resume when observer.Observing:
                _retirement.Resume(command.EndsHandBack);
                break;
            case CutOverStep.Inspect or CutOverStep.Prepare or CutOverStep.Retire or CutOverStep.Adopt or CutOverStep.Release
                or CutOverStep.Restore or CutOverStep.Resume:
                break; // done already, or nothing to do on this node
            default:
                throw new CutOverException($"The agent of {memory.Identity.Node} does not support {command.Step}.");
        }

        return Answer();
    }

    private void Adopt(IReadOnlyList<string> owners)
    {
        if (Predecessor.Names(observer.Predecessors()) is [_, ..] names)
            throw new CutOverException($"{string.Join(", ", names)} still runs or is enabled. Run the steps prepare and retire first.");
        Join(owners, fresh: false);
    }

    private void Join(IReadOnlyList<string> owners, bool fresh)
    {
        observer.Join(owners, fresh);
        if (observer.Adoption!.Owners.Count > 0)
            When(report => owners.All(owner =>
                NodeCommands.Hears(report, owner) && report.Membership.Partition.Contains(owner, StringComparer.Ordinal)),
                () => loop.Current?.Post(new StandbyChanged(memory.Standby, "take-over")));
    }

    private void When(Func<NodeReport, bool> condition, Action action)
    {
        if (board.Latest is { } report && condition(report))
            action();
        else
            observer.Worker.PostAt(LeaseClock.Now + Pause, () => When(condition, action));
    }

    /// <summary>A restart in place arms the watchdog that the adoption had to leave out.</summary>
    public void ArmWatchdogLater(Action restart) => observer.Worker.Post(() => When(
        report =>
            report.Membership.MayRun && report.Groups.All(g => g.State is not (GroupState.Starting or GroupState.Stopping)), restart));

    private CutOverAnswer Answer()
    {
        var (report, latest) = (observer.Report ?? new CutOverReport(), board.Latest);
        var single = memory.Topology!.Groups.Where(g => !g.OnEveryMember).Select(g => g.Name).ToHashSet(StringComparer.Ordinal);
        // Until the loop's first report, what was adopted is starting.
        var groups = latest?.Groups
            ?? [.. observer.Adoption?.Groups.Select(g => new GroupReport { Group = g, State = GroupState.Starting }) ?? []];
        var active = groups.Where(g => single.Contains(g.Group) && !g.State.IsIdle())
            .ToLookup(g => g.State == GroupState.Started && latest!.Membership.MayRun, g => g.Group);
        return new CutOverAnswer(report.Observing ? report
            : report with { Groups = [.. active[true]], PartialGroups = [.. active[false]] })
        {
            Revision = memory.Revision?.Number ?? 0,
            Peers = [.. latest?.Peers.Where(p => p.Up).Select(p => p.Node) ?? []],
        };
    }
}
