using System.CommandLine;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>cut-over</c>: one step on this node, for when the portal is down.</summary>
internal static class CutOverCommand
{
    public static Command Build(TimeProvider time)
    {
        var step =
            new Argument<string>("step") { Description = "To take over: prepare, retire, adopt. To hand back: release, restore, resume." };
        step.AcceptOnlyFromAmong(CutOverStep.Inspect, CutOverStep.Prepare, CutOverStep.Retire, CutOverStep.Adopt,
            CutOverStep.Release, CutOverStep.Restore, CutOverStep.Resume);
        var owners = new Argument<string[]>("owners")
        {
            Description = "For adopt on a standby node: take nothing until these nodes have joined.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var directory = AgentCommandLine.StateDirOption();
        var command = new Command(CutOverStep.Verb, "Run one step of a take-over or hand-back on this node, and print its state as JSON.")
        {
            step, owners, directory,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var state = parsed.GetRequiredValue(directory);
            ControlClient.Ask(state, new ControlRequest("incarnation")); // fails at once if no agent runs
            var nodes = new CutOverNodes((_, asked) => Task.FromResult(ControlClient.CutOver(state, asked)), time, cancellation);
            try
            {
                var answers = await nodes.RunAsync(parsed.GetRequiredValue(step), [Environment.MachineName], parsed.GetValue(owners));
                Console.WriteLine(JsonSerializer.Serialize(answers.Values.Single(), ContractJson.Default.CutOverAnswer));
                return ExitCodes.Ok;
            }
            catch (CutOverException e)
            {
                throw new AgentException(e.Message, e);
            }
        });
        return command;
    }
}
