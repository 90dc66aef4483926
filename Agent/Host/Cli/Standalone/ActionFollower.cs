using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>Has the local agent follow an action, and prints what it finds.</summary>
internal sealed class ActionFollower(string state, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>An agent that is silent for longer has lost the action.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(10);

    private readonly ControlRequest _request = new(ActionDriver.Verb, Target: Guid.NewGuid().ToString());

    /// <returns>False: the agent does not follow it, because it has version 0.7.0 or too many actions.</returns>
    public bool TryStart(OperationRequest request, ClusterStatus before, IReadOnlyList<string> guarded)
    {
        var status = JsonSerializer.Serialize(before, ContractJson.Default.ClusterStatus);
        var action = new HostedAction(request.Kind, request.Node, request.Group, request.Target, status, guarded);
        return TryAsk(_request with { Command = JsonSerializer.Serialize(action, ActionJson.Default.HostedAction) }) is not null;
    }

    /// <param name="seconds">The user's limit for the wait, if any.</param>
    /// <returns>False: the agent has lost the action, as in a restart.</returns>
    /// <exception cref="AgentException">The action has failed, or the user's time is over.</exception>
    public async Task<bool> FollowAsync(int? seconds, CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        var heardAt = began;
        var shown = 0;
        while (time.GetElapsedTime(heardAt) < LongestSilence)
        {
            if (TryAsk(_request) is { } progress)
            {
                heardAt = time.GetTimestamp();
                foreach (var note in progress.Notes.Skip(shown))
                    Terminal.Note(note);
                shown = progress.Notes.Count;
                if (progress.Error is { } error)
                    throw new AgentException(error);
                if (progress.IsOver)
                    return true;
            }

            if (time.GetElapsedTime(began).TotalSeconds >= seconds)
                throw new AgentException($"The action has not ended after {seconds} s. The request stays in force.", ExitCodes.TimedOut);
            await Task.Delay(Pause, time, cancel);
        }

        return false;
    }

    private ActionProgress? TryAsk(ControlRequest request)
    {
        try
        {
            return JsonSerializer.Deserialize(ControlClient.Ask(state, request).Text!, ActionJson.Default.ActionProgress);
        }
        catch (AgentException)
        {
            return null;
        }
    }
}
