using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>One command for each route below /actions, with the same name.</summary>
internal static class ActionCommands
{
    public static IEnumerable<Command> All() => [.. ActionVerb.All.Select(Action), Demonstration()];

    private static Command Action(ActionVerb verb)
    {
        var (kind, command) = (verb.Kind, verb.Build(Session.ReasonOption, Flags.NoWait, Flags.Timeout));
        if (OperationRequest.HasPlan(kind))
            Array.ForEach(ActionForecast.Options, command.Add);
        else if (TakeOverStart.Handles(kind))
            Array.ForEach<Option>([Flags.Allow, Flags.Yes], command.Add);
        return Session.Run(command, async session =>
        {
            var body = new JsonObject { ["why"] = session.Args.GetValue(Session.ReasonOption) ?? "" };
            foreach (var field in verb.Fields)
                body[field.Member] = session.Args.GetValue<string?>(field.Name);
            var cluster = await session.ClusterAsync();
            var started = OperationRequest.HasPlan(kind) ? await ActionForecast.StartAsync(session, cluster, kind, body)
                : TakeOverStart.Handles(kind) ? await TakeOverStart.StartAsync(session, cluster, kind, body)
                : await session.Portal.PostAsync($"{cluster}/actions/{kind}", body);
            if (started is null)
                return;
            if (session.Printer.IsTable)
                NextStep.Print(verb.RequestOf(session.Args));
            await Operations.FollowAsync(session, cluster, started);
        });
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
