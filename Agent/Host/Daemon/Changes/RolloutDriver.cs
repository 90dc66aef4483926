using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>
/// Runs the rollouts that were started on this node, each on a thread of its own. There can be several, because a command starts its
/// rollout before it knows that its commit wins.
/// </summary>
internal sealed partial class RolloutDriver(StateDirectory state, Func<RevisionEnvelope> held, TimeProvider time, ILogger log) : IDisposable
{
    public const string Verb = "rollout";
    public const string StartStep = "start";

    /// <summary>Finished rollouts stay until then, so that their commands can read the result.</summary>
    private const int MostRemembered = 16;

    private readonly RolloutFiles _files = new(state.Standalone.Folder, time, log);
    private readonly Dictionary<string, Run> _runs = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private volatile bool _isDisposed;

    /// <value>Only the daemon has an event log.</value>
    public EventLog? Events { get; init; }

    /// <summary>Continues what an earlier process has left.</summary>
    public void Resume()
    {
        lock (_lock)
            _files.Unfinished().ForEach(stored => Begin(stored.Start, stored.Progress));
    }

    /// <summary>Answers each step with the progress. The request's target is the revision's hash.</summary>
    public ControlResponse Answer(ControlRequest request)
    {
        lock (_lock)
        {
            if (request.Step == StartStep)
                Begin(JsonSerializer.Deserialize(request.Command ?? "", RolloutJson.Default.RolloutStart)!, RolloutProgress.Initial);
            if (!_runs.TryGetValue(request.Target ?? "", out var run))
                return new ControlResponse(Ok: false, Error: "The agent has no such rollout.");
            return new ControlResponse(Ok: true, JsonSerializer.Serialize(run.Progress, RolloutJson.Default.RolloutProgress));
        }
    }

    /// <summary>Makes this node the <see cref="RolloutDeputy"/> of another one's rollout, or tells a deputy the progress.</summary>
    public CommandResult AnswerMember(AgentCommand command, string self)
    {
        if (command is not { Rollout: { } json, Peers: [var driver] })
        {
            var answer = Answer(new ControlRequest(Verb, Target: command.Target));
            return answer.Ok ? new CommandResult(Ok: true, Findings: [answer.Text!]) : new CommandResult(Ok: false, answer.Error);
        }

        var start = JsonSerializer.Deserialize(json, RolloutJson.Default.RolloutStart)!;
        var deputy = new RolloutDeputy(Members.ThroughAgent(state.Path), driver, self, time);
        _ = Threads.Start("rollout", () => StandBy(deputy, start));
        return new CommandResult(Ok: true);
    }

    public void Dispose() => _isDisposed = true;

    [LoggerMessage(LogLevel.Warning, "revision {Revision}: {Outcome} {Reasons}")]
    private static partial void LogLoss(ILogger log, long revision, string outcome, string reasons);

    [LoggerMessage(LogLevel.Error, "revision {Revision} is no longer watched")]
    private static partial void LogFailed(ILogger log, long revision, Exception error);

    private void Begin(RolloutStart start, RolloutProgress progress)
    {
        if (_runs.GetValueOrDefault(start.Hash) is { Progress.IsOver: false })
            return;
        if (_runs.Count >= MostRemembered)
            _runs.Where(one => one.Value.Progress.IsOver).ToList().ForEach(finished => _runs.Remove(finished.Key));
        var run = new Run { Progress = progress };
        _runs[start.Hash] = run;
        if (progress == RolloutProgress.Initial)
            Store(start, progress);
        _ = Threads.Start("rollout", () => DriveSafely(start, run));
    }

    private void StandBy(RolloutDeputy deputy, RolloutStart start)
    {
        try
        {
            if (deputy.AwaitTurn(start.Hash, () => _isDisposed) is not { IsOver: false } progress)
                return;
            lock (_lock)
                Begin(start, progress);
        }
        catch (Exception e)
        {
            LogFailed(log, start.Revision, e);
        }
    }

    /// <summary>An error in the diagnosis must not end the agent, which holds the VIPs.</summary>
    private void DriveSafely(RolloutStart start, Run run)
    {
        try
        {
            Drive(start, run);
        }
        catch (Exception e)
        {
            LogFailed(log, start.Revision, e);
            Store(start, run.Progress with { Phase = RolloutPhase.Unconfirmed });
            lock (_lock)
                _runs.Remove(start.Hash);
        }
    }

    private void Drive(RolloutStart start, Run run)
    {
        var member = new RolloutMember(start, state, held, progress => Store(start, progress)) { Events = Events };
        var rollout = new Rollout(new PlainPolicy(start), member, run.Progress, DateTimeOffset.UnixEpoch);
        var began = time.GetTimestamp();

        // The member's steps block instead of awaiting, so they stay on this thread. The clock is one that nobody can set.
        while (!rollout.Progress.IsOver && !_isDisposed)
        {
            var isDue = rollout.AdvanceAsync(DateTimeOffset.UnixEpoch + time.GetElapsedTime(began)).GetAwaiter().GetResult();
            run.Progress = rollout.Progress;
            if (!isDue)
                Task.Delay(Rollout.LookEvery, time).GetAwaiter().GetResult();
        }

        if (RolloutWords.HasLostService(run.Progress))
            LogLoss(log, start.Revision, RolloutWords.Loss(start.Revision, run.Progress), string.Join(" / ", run.Progress.Reasons));
    }

    private void Store(RolloutStart start, RolloutProgress progress)
    {
        if (!_isDisposed)
            _files.Store(start, progress);
    }

    /// <summary>What a rollout's thread shares with the control socket's.</summary>
    private sealed class Run
    {
        public required RolloutProgress Progress { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
    }
}
