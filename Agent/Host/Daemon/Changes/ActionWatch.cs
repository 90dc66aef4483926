using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>Hosts an action's rollout on a node, in the agent or in a command. It reads the cluster through the control socket.</summary>
internal sealed partial class ActionWatch(string state, string node, HostedAction action, TimeProvider time, CancellationToken cancellation)
    : IActionHost
{
    /// <summary>Then a member is no longer asked, because each question occupies the agent's control socket for seconds.</summary>
    private const int MostMisses = 4;

    private const int MostFindings = 500;
    private const int MostCommits = 5;

    private static readonly TimeSpan LongestAbsence = TimeSpan.FromSeconds(30);

    /// <summary>A drain may take hours, and each look costs every member a report.</summary>
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SlowPause = TimeSpan.FromSeconds(1);

    private readonly List<string> _silent = [];
    private readonly long _began = time.GetTimestamp();

    /// <value>Other threads may read it.</value>
    public ActionProgress Progress { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } =
        ActionProgress.Initial;

    public TimeSpan Elapsed => time.GetElapsedTime(_began);

    private ClusterView Before => field ??= ClusterView.Of(JsonSerializer.Deserialize(action.Status, ContractJson.Default.ClusterStatus)!);

    private ActionSteps Steps => field ??= new(state, node, action, time, Find);

    public static (ClusterView View, string Node) Look(string state, List<string> skipped)
    {
        var answer = ControlClient.Ask(state, new("snapshot") { Peers = skipped });
        var (topology, own, peers) = JsonSerializer.Deserialize(answer.Text!, RelayJson.Default.MemberReports)!;
        return (ClusterView.Of(MemberStatus.Of(CanonicalJson.ReadStored(topology), [own, .. peers])), own.Node);
    }

    /// <summary>Carries the action out on a thread of its own. Its looks block, so they must stay off the agent's thread pool.</summary>
    /// <param name="reached">How far an earlier host has got.</param>
    public void Start(ActionProgress reached, ILogger log)
    {
        Progress = reached;
        _ = Threads.Start("action", () => RunSafely(log));
    }

    public Task<ClusterStatus> LookAsync()
    {
        var now = LookAtAll();
        // A node's events may have been missing before, and an earlier fencing must not pass for this one.
        return Task.FromResult(now with { RecentEvents = [.. now.RecentEvents.Where(e => e.At > Before.ReportOf(e.Node)?.At)] });
    }

    public Task PauseAsync(Sentence waitsFor)
    {
        Progress = Progress with { WaitsFor = waitsFor.ToString() };
        Pause();
        return Task.CompletedTask;
    }

    public void Report(ActionPlan step, ClusterStatus end)
    {
        foreach (var finding in step.Findings(end))
            Find($"{finding}");
        if (step.Stopped(end).ToList() is [_, ..] stopped)
            Progress = Progress with { StoppedGroups = stopped };
    }

    public Task BeginAsync(ActionPlan step, bool isUndo)
    {
        if (step.Command is { } command)
            Steps.SendLater(step, command);
        else if (isUndo)
            Progress = Progress with { Revision = Steps.CommitUndo(step) };
        else
            AwaitVerdict(CommitLater(step));
        return Task.CompletedTask;
    }

    [LoggerMessage(LogLevel.Warning, "{Kind} has failed: {Reason}")]
    private static partial void LogFailure(ILogger log, string kind, string reason);

    [LoggerMessage(LogLevel.Error, "{Kind} is no longer followed")]
    private static partial void LogAbandoned(ILogger log, string kind, Exception error);

    /// <summary>An error in the diagnosis must not end the agent, which holds the VIPs.</summary>
    private void RunSafely(ILogger log)
    {
        try
        {
            Run();
            if (Progress.Error is { } error)
                LogFailure(log, action.Request.Kind, error);
        }
        catch (AgentException e) when (!cancellation.IsCancellationRequested)
        {
            LogFailure(log, action.Request.Kind, e.Message);
            var isRefused = !Progress.HasBegun && e.ExitCode == ExitCodes.Conflict;
            Progress = Progress with { State = OperationState.Failed, Error = e.Message, IsRefused = isRefused };
        }
        catch (Exception e)
        {
            if (cancellation.IsCancellationRequested)
                return; // the agent ends, and a command that still waits goes on by itself
            LogAbandoned(log, action.Request.Kind, e);
            Progress = Progress with { State = OperationState.Failed, Error = $"The action is no longer followed: {e.Message}" };
        }
    }

    private void Run()
    {
        var plan = Progress.HasBegun ? Plan() : Begin(Plan());
        if (action.IsAtOnce)
            return;
        var following = new ActionRollout(this).FollowAsync(OnceApplied(StopGuard.Around(plan, action.Guarded)));
        Progress = following.GetAwaiter().GetResult().Result switch
        {
            ActionStep.Withdrawn withdrawn => Progress with { State = OperationState.Cancelled, Error = $"{withdrawn.Reason}" },
            ActionStep.Failed failed => Progress with { State = OperationState.Failed, Error = $"{failed.Reason}" },
            ActionStep.TimedOut late => Progress with
            {
                State = OperationState.Failed,
                Error = $"After {late.After.TotalSeconds:0} s, {late.For.ToString().TrimEnd('.')}. "
                    + (plan.WholeChange is not null && Progress.Revision == 0 ? "Nothing was changed." : "The request stays in force."),
            },
            _ => Progress with { State = OperationState.Done },
        };
    }

    /// <summary>The agent passes a confirmation on to the coordinator, and takes it itself if that does not answer.</summary>
    private ActionPlan Plan()
    {
        var request = action.Request;
        if (request.Kind != OperationKind.ConfirmFenced)
            return new ActionPlanner(request, Before.Status) { LocalNode = node, HasBegun = true }.Plan().Value ?? new(node);
        var coordinator = Before.ReportOf(node)?.Membership.Coordinator;
        var taker = coordinator is not null && Before.ReportOf(coordinator) is not null ? coordinator : node;
        _silent.Add(request.Target!);
        return ConfirmationPlanner.Follow(request.Target!, [taker], Before.Status, newestEvent: long.MinValue);
    }

    private ActionPlan Begin(ActionPlan plan)
    {
        var sent = Steps.Send(plan);
        var change = action.IsAtOnce ? plan.WholeChange : plan.Change;
        var (revision, rollout) = change is null ? default : Steps.Commit(change, action.Hash);
        Progress = Progress with { HasBegun = true, Revision = revision };
        AwaitVerdict(rollout);
        return sent;
    }

    /// <summary>A small change fits any topology: when someone else was first, it is made to theirs.</summary>
    private RolloutFollower? CommitLater(ActionPlan step)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                var (revision, rollout) = Steps.Commit(step.Change!, hash: null);
                Progress = Progress with { Revision = revision };
                return rollout;
            }
            catch (AgentException e) when (e.ExitCode == ExitCodes.Conflict)
            {
                if (tries == MostCommits)
                    throw new AgentException($"The action's next step has failed. {e.Message}", e);
                Pause();
            }
        }
    }

    /// <summary>A revision's rollout undoes it by itself, also after a restart of this agent or the loss of this node.</summary>
    private void AwaitVerdict(RolloutFollower? rollout)
    {
        for (; rollout?.Look() is { } verdict; Pause())
        {
            if (verdict.Failure is { } failure)
                throw new AgentException(string.Join(' ', [failure, .. verdict.Reasons, "Do not switch the machine off."]));
            if (verdict.IsFinal)
                return;
            Progress = Progress with { WaitsFor = "the nodes have not confirmed yet that service goes on" };
        }
    }

    private void Find(string line) => Progress = Progress with { Findings = [.. Progress.Findings.Append(line).Take(MostFindings)] };

    /// <summary>A look has the local agent's topology, in which the step would seem withdrawn until that agent has its revision.</summary>
    private ActionPlan OnceApplied(ActionPlan step) => step with
    {
        Withdrawal = now => IsBehind(now) ? null : step.Withdrawal(now),
        Failure = now => IsBehind(now) ? null : step.Failure(now),
        WaitsFor = now => IsBehind(now) ? (Sentence)$"{node} has not applied the revision yet" : step.WaitsFor(now),
        Afterwards = (now, hasFailed) => step.Afterwards(now, hasFailed) is { } next ? OnceApplied(next) : null,
        Undo = now => step.Undo(now) is { } undo ? OnceApplied(undo) : null,
    };

    private bool IsBehind(ClusterStatus now) => now.Nodes.Any(one => one.Name == node && one.Report?.RevisionNumber < Progress.Revision);

    private void Pause() => Task.Delay(Elapsed > SlowAfter ? SlowPause : Rollout.LookEvery, time, cancellation).GetAwaiter().GetResult();

    /// <summary>One lost answer must not pass for a result, nor a restart of the local agent for a failure.</summary>
    private ClusterStatus LookAtAll()
    {
        for (var (began, misses) = (time.GetTimestamp(), 0); ; Pause())
        {
            try
            {
                var view = Look(state, _silent).View;
                var missing = view.Members.Where(name => view.IsSeenByPeers(name) && !view.IsReporting(name) && !_silent.Contains(name))
                    .ToList();
                if (missing.Count > 0 && ++misses < MostMisses)
                    continue;
                _silent.AddRange(missing);
                return Members.ThroughAgent(state).WithEvents(view.Status);
            }
            catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning && time.GetElapsedTime(began) < LongestAbsence)
            {
                misses = 0;
            }
        }
    }
}
