using System.CommandLine;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Passes each action to the code that carries it out on a node.</summary>
internal sealed class NodeActions(ParseResult parsed, TimeProvider time) : IActionBackEnd
{
    private readonly string _state = parsed.GetRequiredValue(Flags.StateDirectory);

    public async Task<PlannedAction> PlanAsync(ActionVerb verb, OperationRequest request) => request.Kind switch
    {
        OperationKind.Restart when request.Group is null => RestartOfAgent(request),
        OperationKind.SelfTest => Here(request, "runs the test itself",
            () => Task.FromResult(SelfTestCommand.Run(_state, request.Service))),
        OperationKind.TakeOver or OperationKind.CheckTakeOver => Here(request, "must run to its end",
            () => new TakeOverCommands(parsed, time).TakeOverAsync(isCheck: request.Kind == OperationKind.CheckTakeOver)),
        OperationKind.HandBack => Here(request, "must run to its end", new TakeOverCommands(parsed, time).HandBackAsync),
        _ => await new MemberAction(parsed, time).PlanAsync(request, verb.IsForNode),
    };

    public Task<FollowedOperation> StartDrillAsync() => Task.FromResult(NodeDrill.Start(parsed, time));

    private PlannedAction RestartOfAgent(OperationRequest request)
    {
        RunningVersions.RefuseTooOld(_state);
        var plan = new TopologyPlan([], []) { Notes = parsed.GetValue(Flags.DryRun) ? ["The agent would restart in place."] : [] };
        return new(request, ShownPlan.Of(plan), async _ =>
        {
            await ControlCommands.RestartAndWarnAsync(_state, time, CancellationToken.None);
            var restarted = new ActionProgress(OperationState.Done, ["The agent has restarted in place."]);
            return new NodeOperation(request.Kind, "", time).Fixed(restarted) with { Subject = "agent" };
        });
    }

    /// <summary>An action that this process carries out itself. It may print its steps as it goes.</summary>
    /// <param name="why">Why the command cannot leave it to the agent.</param>
    private PlannedAction Here(OperationRequest request, string why, Func<Task<ActionProgress>> run)
    {
        if (parsed.Has(Flags.NoWait) || parsed.Has(Flags.Timeout))
            throw new CliException(ExitCode.Usage, $"On a node, this command {why}. Leave out --no-wait and --timeout.");
        return new(request, ShownPlan.Unknown, async _ =>
        {
            var operation = new NodeOperation(request.Kind, request.Service ?? "", time);
            var result = await (new Printer(parsed.GetRequiredValue(Flags.Output)).IsTable ? run() : Terminal.AsNotesAsync(run));
            return operation.Fixed(result) with { Subject = request.Service ?? StateDirectory.Open(_state).ReadIdentity()?.Cluster };
        });
    }
}
