using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>Starts an action in the local agent, and reads its progress. If the agent does not host it, this process does.</summary>
internal sealed class ActionFollower(string state, string node, HostedAction action, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>An agent that is silent for longer has lost the action, as in a restart.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(10);

    private readonly ControlRequest _request = new(ActionDriver.Verb, Target: Guid.NewGuid().ToString());
    private ActionProgress _progress = ActionProgress.Initial;
    private ActionWatch? _here;
    private long _heardAt;

    public string Continuation => _here is null
        ? "The agent goes on with it. See status."
        : "What it has changed so far stays in force. See status.";

    /// <summary>Returns when the action has begun or failed. An agent does not take it if it has 0.7.0, or too many actions.</summary>
    /// <param name="waits">The command will follow it to its end.</param>
    public async Task<ActionProgress> StartAsync(bool waits)
    {
        var json = NestedJson.Text(action, ActionJson.Default.HostedAction);
        if (!ActionDriver.Hosts(action.Request) || !TryAsk(_request with { Command = json }))
            HostHere(action with { IsAtOnce = !waits });
        while (Read() is { HasBegun: false, IsOver: false })
            await Task.Delay(Pause, time);

        // Whatever has happened since is the business of the wait.
        return _progress.HasBegun ? new(OperationState.Running, _progress.Findings) { HasBegun = true } : _progress;
    }

    public ActionProgress Read()
    {
        if (_here is not null)
            _progress = _here.Progress;
        else if (!TryAsk(_request) && time.GetElapsedTime(_heardAt) > LongestSilence)
            HostHere(action);
        return _progress;
    }

    private void HostHere(HostedAction hosted)
    {
        _here = new ActionWatch(state, node, hosted, time, CancellationToken.None);
        _here.Start(_progress, NullLogger.Instance);
    }

    private bool TryAsk(ControlRequest request)
    {
        try
        {
            _progress = JsonSerializer.Deserialize(ControlClient.Ask(state, request).Text!, ActionJson.Default.ActionProgress)!;
            _heardAt = time.GetTimestamp();
            return true;
        }
        catch (AgentException)
        {
            return false;
        }
    }
}
