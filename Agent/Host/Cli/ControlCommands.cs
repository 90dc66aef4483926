using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Commands that only the running agent carries out, without a plan.</summary>
internal static class ControlCommands
{
    private static readonly TimeSpan LongestRestart = TimeSpan.FromMinutes(1);

    /// <summary>The longest timeout that a start or stop gets by default.</summary>
    private static readonly TimeSpan LongestTransition = TimeSpan.FromMinutes(15);

    /// <summary>Returns when the new process has the place.</summary>
    public static async Task RestartAsync(string state, TimeProvider time, CancellationToken cancellation)
    {
        await AwaitSettledGroupsAsync(state, time, cancellation);
        var before = ControlClient.Ask(state, new ControlRequest("restart")).Text;
        var began = time.GetTimestamp();
        while (!IsAnother(state, before))
        {
            if (time.GetElapsedTime(began) > LongestRestart)
                throw new AgentException(
                    $"After {LongestRestart.TotalSeconds} s no new process has taken over, so the old one keeps running. "
                    + $"The agent's log says why.");
            // Ever less often: on a slow machine the questions would take the processor from the new process.
            await Task.Delay(TimeSpan.FromMilliseconds(50) + (time.GetElapsedTime(began) / 5), time, cancellation);
        }
    }

    /// <summary>People restart the agent after editing agent.conf, so this is when they should learn of a typo in it.</summary>
    public static async Task RestartAndWarnAsync(string state, TimeProvider time, CancellationToken cancellation)
    {
        await RestartAsync(state, time, cancellation);
        var warnings = ReportOf(state)?.Warnings ?? [];
        foreach (var warning in warnings.Where(warning => NodeWarning.CodeOf(warning) == NodeWarning.BadSetting))
            await Console.Error.WriteLineAsync("warning: " + NodeWarning.DetailOf(warning), cancellation);
    }

    /// <summary>The running agent keeps its place while it starts or stops a group, and the new process waits only a few seconds.</summary>
    private static async Task AwaitSettledGroupsAsync(string state, TimeProvider time, CancellationToken cancellation)
    {
        var began = time.GetTimestamp();
        var announced = new HashSet<string>(StringComparer.Ordinal);
        while (UnsettledGroup(state) is { } group)
        {
            if (group.State == GroupState.Blocked)
                throw new AgentException("The old process keeps running. " + StandIn.GroupIsBlocked(group));
            if (time.GetElapsedTime(began) > LongestTransition)
                throw new AgentException("The old process keeps running. " + StandIn.GroupIsBusy);
            if (announced.Add(group.Group))
                Terminal.Note($"The restart waits until {group.Group} has started or stopped on this node.");
            await Task.Delay(TimeSpan.FromMilliseconds(500), time, cancellation);
        }
    }

    private static GroupReport? UnsettledGroup(string state) =>
        ReportOf(state)?.Groups.FirstOrDefault(group => group.State is GroupState.Starting or GroupState.Stopping or GroupState.Blocked);

    /// <summary>Null: the agent gives none, which is no reason against a restart and does not undo one.</summary>
    private static NodeReport? ReportOf(string state)
    {
        try
        {
            return JsonSerializer.Deserialize(ControlClient.Ask(state, new("report")).Text!, ContractJson.Default.NodeReport);
        }
        catch (AgentException)
        {
            return null;
        }
    }

    private static bool IsAnother(string state, string? before)
    {
        try
        {
            return ControlClient.Ask(state, new ControlRequest("incarnation")) is { Note: null } now && now.Text != before;
        }
        catch (AgentException)
        {
            return false; // the place changes hands
        }
    }

    public static int Print(string directory, ControlRequest request)
    {
        Show(ControlClient.Ask(directory, request));
        return ExitCodes.Ok;
    }

    public static ControlResponse Show(ControlResponse response)
    {
        Console.Out.Write(response.Text);
        if (response.Note is { } note)
            Console.Error.WriteLine(note);
        return response;
    }
}
