using System.CommandLine;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The operator's actions, with the verbs and arguments of <c>clusterportal</c>.</summary>
internal static class ActionCommands
{
    public static readonly Option<bool> Force = new("--force")
    {
        Description = "Join even if keepalived or similar software runs here. It must manage only other addresses.",
    };

    public static IEnumerable<Command> All(TimeProvider time) =>
        ActionVerb.All.Where(verb => OperationRequest.HasPlan(verb.Kind) || verb.Kind == OperationKind.RunCheck)
            .Select(verb => Build(OnNode(verb), time));

    public static bool MakesRevision(string kind) =>
        kind is OperationKind.Maintenance or OperationKind.EndMaintenance or OperationKind.Drain or OperationKind.Undrain
            or OperationKind.OutOfService or OperationKind.InService;

    private static ActionVerb OnNode(ActionVerb verb) => verb switch
    {
        { Fields: [{ Member: "node" } node] } => verb with { Fields = [node.Optional($"{node.Description} Default: this node.")] },
        { Kind: OperationKind.Move } => verb with { Description = "Move a group to a node, and pin it there." },
        { Kind: OperationKind.Restart } => new(verb.Kind,
            "Without a group, restart the agent without downtime, also to use a new binary. With one, stop and start that group.",
            verb.Fields[0].Optional("The group to restart, which interrupts its service.")),
        _ => verb,
    };

    private static Command Build(ActionVerb verb, TimeProvider time)
    {
        var command = verb.Build(OperationRequest.HasPlan(verb.Kind) ? ChangeSession.Options : [ChangeSession.StateFolder]);
        if (MakesRevision(verb.Kind))
            command.Add(ChangeSession.Without);
        if (verb.Kind == OperationKind.Online)
            command.Add(Force);
        command.SetAction((parsed, cancel) => verb.RequestOf(parsed) switch
        {
            { Kind: OperationKind.Restart, Group: null } => parsed.GetValue(Flags.DryRun)
                ? Console.Out.WriteLineAsync("The agent would restart in place. Nothing stops or moves.")
                : ControlCommands.RestartAndReportAsync(parsed.GetRequiredValue(ChangeSession.StateFolder), time, cancel),
            var request => new ActionRun(parsed, time, cancel).RunAsync(request, isForNode: verb.Fields is [{ Member: "node" }]),
        });
        return command;
    }
}
