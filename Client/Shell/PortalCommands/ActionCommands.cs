using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>One command for each route below /actions, with the same name.</summary>
internal static class ActionCommands
{
    public static IEnumerable<Command> OnlyOfPortal() =>
        [Session.Run(ActionVerb.RotateKeys.Build(), session => RunAsync(session, ActionVerb.RotateKeys)), Demonstration()];

    public static async Task<int> RunAsync(Session session, ActionVerb verb)
    {
        var isPreflight = verb.Kind == OperationKind.TakeOver && session.Args.GetValue(Flags.DryRun);
        var kind = isPreflight ? OperationKind.CheckTakeOver : verb.Kind;
        var body = new JsonObject { ["why"] = session.Args.GetValue(Flags.Reason) ?? "" };
        var request = verb.RequestOf(session.Args);
        foreach (var field in verb.Fields)
            body[field.Member] = field.ValueIn(request) ?? await DefaultOfAsync(session, verb, field);
        var cluster = await session.ClusterAsync();
        var started = OperationRequest.HasPlan(kind) ? await ActionForecast.StartAsync(session, cluster, kind, body)
            : TakeOverStart.Handles(kind) ? await TakeOverStart.StartAsync(session, cluster, kind, body)
            : await session.Portal.PostAsync($"{cluster}/actions/{kind}", body);
        if (started is null)
            return (int)ExitCode.Ok;
        if (session.Printer.IsTable)
            NextStep.Print(request with { Node = (string?)body["node"] });
        await Operations.FollowAsync(session, cluster, started);
        return (int)ExitCode.Ok;
    }

    private static async Task<string?> DefaultOfAsync(Session session, ActionVerb verb, ActionVerb.Field field)
    {
        if (!field.IsNeededByPortal)
            return null;
        if (session.Node is { } signedIn)
            return signedIn.Name;
        if (verb.IsForNode && ThisNode.Read() is { Portal: not null } node && await session.ClusterAsync() == Session.PathOf(node.Cluster))
            return node.Name;
        throw new CliException(ExitCode.Usage, $"Name the {field.Name}: clusterportal {verb.Kind} {field.Name.ToUpperInvariant()}")
        {
            Details = verb.Kind == OperationKind.Restart ? ["To restart an agent, run on its node: clusterportal-agent restart"] : [],
        };
    }

    private static Command Demonstration()
    {
        var verb = new Argument<string>("verb") { Description = "What happens to the node." }
            .AcceptOnlyFromAmong("kill", "start", "cut", "plug", "kill-agent", "stop-web", "start-web");
        var node = ActionVerb.Node.AsArgument();
        return Session.Run(new Command("demonstration", "Cause or repair a fault in the demo cluster.") { verb, node }, async session =>
        {
            var body = new JsonObject { ["verb"] = session.Args.GetValue(verb), ["node"] = session.Args.GetValue(node) };
            var answer = await session.Portal.PostAsync(await session.ClusterAsync() + "/actions/demonstration", body);
            session.Printer.Print(answer, () => [$"{body["verb"]} {body["node"]}: requested"]);
        });
    }
}
