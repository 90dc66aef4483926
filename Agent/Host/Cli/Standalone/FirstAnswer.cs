using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>An agent opens its paths only when it has probed its resources. Until then, nobody can join through it.</summary>
internal static class FirstAnswer
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(2);

    public static void Await(string stateDirectory, TextWriter output)
    {
        if (!Polling.Until(() => !IsProbing(stateDirectory), Longest, TimeSpan.FromMilliseconds(200)))
            output.WriteLine("warning: The agent still probes or stops its resources. Run join when status here lists the other nodes.");
    }

    private static bool IsProbing(string stateDirectory)
    {
        try
        {
            var report = ControlClient.Ask(stateDirectory, new ControlRequest("report")).Text!;
            // Only the loop's reports have an uptime, and an observing node starts no loop.
            return JsonSerializer.Deserialize(report, ContractJson.Default.NodeReport)
                is { UptimeMs: 0, Peers: [], CutOver: not { Observing: true } };
        }
        catch (AgentException)
        {
            return false; // no agent was started
        }
    }
}
