using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>Has the local agent run a rollout, and tells the operator its result.</summary>
/// <param name="seconds">The user's limit for the wait, if any.</param>
/// <param name="isStrict">A member that the change may have cut off fails the command too.</param>
internal sealed class RolloutFollower(StateDirectory state, int? seconds, bool isStrict, TimeProvider time)
{
    private const string ActionFailed = "The action has failed. Do not switch its machine off.";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Long enough for a restart of the local agent, and for it to fetch a revision.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(10);

    private ControlRequest _request = new(RolloutDriver.Verb);
    private RolloutProgress _progress = RolloutProgress.Initial;
    private bool _hasTimedOut;

    /// <value>The change is a step of an action, which goes on. A problem of this moment may be gone at its end.</value>
    public bool IsStepOfAction { get; init; }

    public static IEnumerable<string> NewProblems(IEnumerable<string> reasons) => reasons.Select(reason => "New problem: " + reason);

    /// <summary>Called before the commit, so that no revision is ever unwatched. The watch outlasts this process.</summary>
    public void Start(RolloutStart start)
    {
        _request = _request with { Target = start.Hash };
        var json = JsonSerializer.Serialize(start, RolloutJson.Default.RolloutStart);
        var starting = _request with { Step = RolloutDriver.StartStep, Command = json };
        if (!TryAsk(starting))
            throw new AgentException("Nothing was changed, because this node's agent did not begin to watch the change. Try again.");
        RolloutDeputy.Appoint(Members.ThroughAgent(state.Path), state.ReadIdentity()!.Node, start, json);
    }

    /// <param name="mayCutOff">The change gives a member other heartbeat addresses.</param>
    /// <returns>Whether every member has confirmed service, and lines for the user.</returns>
    /// <exception cref="CliException">Service was lost, or the user's time is over.</exception>
    public async Task<(bool IsConfirmed, IEnumerable<string> Lines)> FollowAsync(long revision, bool mayCutOff, CancellationToken cancel)
    {
        await WaitAsync(cancel);
        return (_progress.Phase == RolloutPhase.Confirmed, Conclude(revision, mayCutOff));
    }

    private async Task WaitAsync(CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        var heardAt = began;
        var hasSaid = false;
        while (time.GetElapsedTime(heardAt) < LongestSilence)
        {
            var age = time.GetElapsedTime(began);
            if (TryAsk(_request) && _progress.Phase != RolloutPhase.Committing)
                heardAt = time.GetTimestamp();
            if (_progress is { IsOver: true } or { IsUndecided: true, MissesMember: true })
                return;
            _hasTimedOut = _progress.IsUndecided && age.TotalSeconds >= seconds;
            if (_hasTimedOut)
                return;
            if (!hasSaid && age > Confirmation.QuietFor)
            {
                Terminal.Progress(Confirmation.Waiting);
                hasSaid = true;
            }

            await Task.Delay(Pause, time, cancel);
        }
    }

    private string[] Conclude(long revision, bool mayCutOff)
    {
        var reasons = _progress.Reasons;
        if (_hasTimedOut && seconds is { } limit)
            throw Confirmation.TimedOut(limit, [.. reasons, "The agent goes on watching it, and rolls it back if a service ends."]);
        if (_progress.Phase == RolloutPhase.Irreversible)
            throw new CliException(ExitCode.Failed, RolloutWords.Loss(revision, _progress)) { Details = reasons };
        if (RolloutWords.HasLostService(_progress))
        {
            throw new CliException(ExitCode.Failed, RolloutWords.Loss(revision, _progress))
            {
                Details = ["What happened:", .. reasons, IsStepOfAction ? ActionFailed : "To keep such a change, apply it with --no-wait."],
            };
        }

        var problems = IsStepOfAction ? [] : NewProblems(reasons);
        if (_progress.Phase == RolloutPhase.Confirmed)
            return IsStepOfAction ? [] : [Confirmation.Line(ServiceResult.Confirmed), .. problems];
        if (mayCutOff && reasons.Count > 0)
            return Lasting("A member has not answered since the heartbeat paths changed, which risks split-brain. Check the firewalls.");
        string[] unknown = [Confirmation.Line(ServiceResult.Unknown), .. problems];
        if (_progress.IsOver)
            return unknown;
        return [.. unknown, "If a service turns out to have ended within a minute, the agent still rolls the change back."];
    }

    private string[] Lasting(string harm)
    {
        if (isStrict)
            throw new CliException(ExitCode.Failed, harm) { Details = _progress.Reasons };
        return ["warning: " + harm, .. _progress.Reasons];
    }

    private bool TryAsk(ControlRequest request)
    {
        try
        {
            var answer = ControlClient.Ask(state.Path, request);
            if (answer.Ok)
                _progress = JsonSerializer.Deserialize(answer.Text!, RolloutJson.Default.RolloutProgress)!;
            return answer.Ok;
        }
        catch (AgentException)
        {
            return false;
        }
    }
}
