using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>status</c>: the cluster as this node can read it from the members.</summary>
internal static class StatusCommand
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestHandover = TimeSpan.FromSeconds(5);

    public static async Task<int> RunAsync(ParseResult parsed, TimeProvider time, CancellationToken cancel)
    {
        if (parsed.GetValue(Flags.Nagios))
            return (await PluginResult.InTimeAsync(() => ReadAsPluginAsync(parsed, time, cancel), "agent", time)).Print();
        if (parsed.GetValue(Flags.Watch) && parsed.GetValue(Flags.CheckHealth))
            throw new AgentException("--check needs a command that ends. Leave out --watch.", ExitCodes.Usage);
        for (string? shown = null; parsed.GetValue(Flags.Watch); await Task.Delay(Interval, time, cancel))
            shown = Refresh(parsed, shown);
        var isHealthy = ControlCommands.Show(WithLastMove(await ReadSettledAsync(parsed, time, cancel), parsed)).Healthy;
        return !parsed.GetValue(Flags.CheckHealth) || isHealthy == true ? ExitCodes.Ok : (int)ExitCode.Unhealthy;
    }

    private static async Task<PluginResult> ReadAsPluginAsync(ParseResult parsed, TimeProvider time, CancellationToken cancel)
    {
        var hasFormat = parsed.GetValue(Flags.Json) || parsed.GetValue(Flags.Output) != "table";
        if (hasFormat || parsed.GetValue(Flags.Watch) || parsed.GetValue(Flags.CheckHealth))
            return PluginResult.Unknown("--nagios has its own output and exit codes. Leave out --check, --watch, --json and --output.");
        try
        {
            var report = JsonNode.Parse((await ReadSettledAsync(parsed, time, cancel)).Text!)!;
            return report["verdict"].Deserialize(ContractJson.Default.Verdict) is { } verdict
                ? PluginResult.Of(verdict)
                : PluginResult.Unknown("The agent has no topology yet.");
        }
        catch (Exception e) when (e is AgentException or IOException or UnauthorizedAccessException)
        {
            return PluginResult.Unknown(e.Message);
        }
    }

    /// <summary>One look cannot tell a handover that is stuck from one that has just begun, so a check looks again.</summary>
    private static async Task<ControlResponse> ReadSettledAsync(ParseResult parsed, TimeProvider time, CancellationToken cancel)
    {
        var (response, began) = (Read(parsed), time.GetTimestamp());
        var isCheck = parsed.GetValue(Flags.CheckHealth) || parsed.GetValue(Flags.Nagios);
        while (isCheck && response.Provisional == true && time.GetElapsedTime(began) < LongestHandover)
        {
            await Task.Delay(Interval, time, cancel);
            response = Read(parsed);
        }

        return response;
    }

    /// <summary>Only for a person who reads the table, because it takes another round of questions.</summary>
    private static ControlResponse WithLastMove(ControlResponse status, ParseResult parsed)
    {
        var state = parsed.GetRequiredValue(Flags.StateDirectory);
        var isTable = parsed.GetValue(Flags.Output) == "table" && !parsed.GetValue(Flags.Json);
        if (!isTable || parsed.GetValue(Flags.CheckHealth) || !status.Ok || ControlPaths.IsForbidden(state))
            return status;
        try
        {
            return status with { Text = status.Text + FailoverHistory.Read(state, ActionWatch.Look(state, []).View.Status).LastMove() };
        }
        catch (AgentException)
        {
            return status; // the node has no topology yet
        }
    }

    /// <summary>The running agent knows since when a handover has lasted.</summary>
    private static IReadOnlyList<ClusterProblem>? KnownProblems(string state) =>
        JsonNode.Parse(ControlClient.Ask(state, new(Members.ReportVerb) { AskPeers = true }).Text!)!["problems"]
            .Deserialize(ContractJson.Default.IReadOnlyListClusterProblem);

    private static ControlResponse Read(ParseResult parsed)
    {
        var (state, format) = (parsed.GetRequiredValue(Flags.StateDirectory), parsed.GetRequiredValue(Flags.Output));
        var wantsJson = parsed.GetValue(Flags.Json) || parsed.GetValue(Flags.Nagios);
        if (ControlPaths.IsForbidden(state))
        {
            var summary = SummarySocket.Read(state);
            var asSent = wantsJson ? summary.Json : summary.Text;
            var text = format == "table" ? asSent : Format(JsonNode.Parse(summary.Json)!);
            return new(Ok: true, text) { Healthy = summary.Healthy, Provisional = summary.Provisional };
        }

        if (format == "table")
            return ControlClient.Ask(state, new(wantsJson ? "report" : "status") { AskPeers = true });
        var view = ActionWatch.Look(state, []).View;
        var status = ClusterView.Judged(view.Status, view.IsProvisional ? KnownProblems(state) : null);
        return StatusSummary.Response(
            Format(JsonSerializer.SerializeToNode(status, ContractJson.Default.ClusterStatus)!), ClusterView.Of(status));

        string Format(JsonNode document) => string.Concat(new Printer(format).Lines(document).Select(line => Terminal.Safe(line) + "\n"));
    }

    /// <returns>What it shows now, without the lines that count time.</returns>
    private static string Refresh(ParseResult parsed, string? shown)
    {
        string[] lines;
        try
        {
            lines = Read(parsed).Text!.Split('\n');
        }
        catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning)
        {
            lines = [e.Message, "Trying again every second."];
        }

        var now = string.Join('\n', lines.Where(line => line.Split(' ')[0] is not ("agent" or "lease")));
        if (now != shown && !Console.IsOutputRedirected)
            Terminal.ClearScreen();
        Terminal.Lines(now == shown ? [] : lines);
        return now;
    }
}
