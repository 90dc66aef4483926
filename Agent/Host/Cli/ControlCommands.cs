using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Commands that only the running agent carries out, without a plan.</summary>
internal static class ControlCommands
{
    private static readonly TimeSpan LongestRestart = TimeSpan.FromMinutes(1);

    /// <summary>Returns when the new process has the place.</summary>
    public static async Task RestartAsync(string state, TimeProvider time, CancellationToken cancellation)
    {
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
        foreach (var warning in WarningsOf(state).Where(warning => NodeWarning.CodeOf(warning) == NodeWarning.BadSetting))
            await Console.Error.WriteLineAsync("warning: " + NodeWarning.DetailOf(warning));
    }

    private static IReadOnlyList<string> WarningsOf(string state)
    {
        try
        {
            var report = ControlClient.Ask(state, new ControlRequest("report")).Text!;
            return JsonSerializer.Deserialize(report, ContractJson.Default.NodeReport)?.Warnings ?? [];
        }
        catch (AgentException)
        {
            return []; // The restart has succeeded all the same, and status shows the warnings too.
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
