using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Passes each action to the code that carries it out on a node, and gives scripts its result as a document.</summary>
internal sealed class NodeActions(ParseResult parsed, TimeProvider time)
{
    private readonly string _state = parsed.GetRequiredValue(Flags.StateDirectory);
    private readonly Printer _printer = new(parsed.GetRequiredValue(Flags.Output));
    private readonly ActionRun _run = new(parsed, time, CancellationToken.None);

    public Task<int> RunAsync(ActionVerb verb)
    {
        var request = verb.RequestOf(parsed);
        return WithResultAsync(request, () => CarryOutAsync(request, verb.IsForNode));
    }

    /// <param name="self">This node's name.</param>
    public Task DrillAsync(string? self)
    {
        RefuseWaitOptions("returns at once, and the drill ends by itself");
        var drill = DrillOf(self);
        return WithResultAsync(new(OperationKind.Drill, self), () => Task.FromResult(ControlCommands.Print(_state, drill)));
    }

    private async Task<int> CarryOutAsync(OperationRequest request, bool isForNode)
    {
        switch (request.Kind)
        {
            case OperationKind.Restart when request.Group is null:
                await RestartAgentAsync();
                return ExitCodes.Ok;
            case OperationKind.SelfTest:
                RefuseWaitOptions("runs the test itself");
                return SelfTestCommand.Run(_state, request.Service);
            case OperationKind.TakeOver or OperationKind.CheckTakeOver:
                RefuseWaitOptions("must run to its end");
                var isCheck = request.Kind == OperationKind.CheckTakeOver || parsed.GetValue(Flags.DryRun);
                return await new TakeOverCommands(parsed, time).TakeOverAsync(isCheck);
            case OperationKind.HandBack:
                RefuseWaitOptions("must run to its end");
                return await new TakeOverCommands(parsed, time).HandBackAsync();
            default:
                await _run.RunAsync(request, isForNode);
                return ExitCodes.Ok;
        }
    }

    private Task RestartAgentAsync()
    {
        RunningVersions.RefuseTooOld(_state);
        return parsed.GetValue(Flags.DryRun)
            ? Console.Out.WriteLineAsync("The agent would restart in place. Nothing stops or moves.")
            : ControlCommands.RestartAndReportAsync(_state, time, CancellationToken.None);
    }

    /// <summary>The document has the fields of a portal's operation that a node knows, or the plan of a dry run.</summary>
    private async Task<int> WithResultAsync(OperationRequest request, Func<Task<int>> action)
    {
        if (_printer.IsTable)
            return await action();
        try
        {
            var exitCode = await Terminal.AsNotesAsync(action);
            var result = ResultOf(request, hasFailed: exitCode != ExitCodes.Ok);
            _printer.Print(parsed.GetValue(Flags.DryRun) ? _run.Plan?.Json ?? result : result, () => []);
            return exitCode;
        }
        catch (AgentException e) when (e.ExitCode == ExitCodes.Failed && _run.Subject is not null)
        {
            var result = ResultOf(request, hasFailed: true);
            result["error"] = e.Message;
            _printer.Print(result, () => []);
            throw;
        }
    }

    private JsonObject ResultOf(OperationRequest request, bool hasFailed)
    {
        var success = parsed.GetValue(Flags.NoWait) ? "running" : "done";
        return new()
        {
            ["kind"] = request.Kind,
            ["subject"] = _run.Subject ?? request.Group ?? request.Service ?? request.Target ?? request.Node ?? "",
            ["state"] = hasFailed ? "failed" : success,
        };
    }

    private ControlRequest DrillOf(string? self)
    {
        var (first, cuts) = (parsed.GetValue(DrillVerb.PresetOrSeconds), PreviewVerb.Cuts(parsed));
        var hasOnlyArguments = cuts.Count == 0 && !parsed.Has(DrillVerb.Seconds);
        if (hasOnlyArguments && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
            return new(OperationKind.Drill) { Seconds = seconds, Peers = parsed.GetValue(DrillVerb.Nodes) ?? [] };
        if (first is null && cuts.Count > 0 && cuts.TrueForAll(cut => cut.BothWays && (cut.From == self || cut.To == self)))
        {
            var peers = cuts.ConvertAll(cut => cut.From == self ? cut.To : cut.From);
            return new(OperationKind.Drill) { Seconds = parsed.GetValue(DrillVerb.Seconds) ?? DrillVerb.UsualSeconds, Peers = peers };
        }

        throw new CliException(ExitCode.Usage,
            "A node cuts only its own links, in both directions: \"drill SECONDS NODE...\". Presets and other cuts need a portal.");
    }

    private void RefuseWaitOptions(string why)
    {
        if (parsed.Has(Flags.NoWait) || parsed.Has(Flags.Timeout))
            throw new CliException(ExitCode.Usage, $"On a node, this command {why}. Leave out --no-wait and --timeout.");
    }
}
