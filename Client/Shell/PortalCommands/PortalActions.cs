using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Has a portal plan and start actions. Each has a route below /actions with the name of its command.</summary>
internal sealed class PortalActions(Session session) : IActionBackEnd
{
    public static IEnumerable<Command> OnlyOfPortal() =>
    [
        Session.Run(ActionVerb.RotateKeys.Build(),
            session => new ActionFlow(session.Args, session.Cancel).RunAsync(new PortalActions(session), ActionVerb.RotateKeys)),
        Demonstration(),
    ];

    public async Task<PlannedAction> PlanAsync(ActionVerb verb, OperationRequest request)
    {
        var kind = request.Kind;
        var body = new JsonObject { ["why"] = session.Args.GetValue(Flags.Reason) ?? "" };
        foreach (var field in verb.Fields)
            body[field.Member] = field.ValueIn(request) ?? await DefaultOfAsync(verb, field);
        var cluster = await session.ClusterAsync();
        var question = body.DeepClone();
        question["kind"] = kind;
        var plan = OperationRequest.HasPlan(kind) ? await PredictAsync() : ShownPlan.Unknown;
        return new(request with { Node = (string?)body["node"] }, plan, StartAsync) { PlanAgainAsync = PredictAsync };

        Task<ShownPlan> PredictAsync() => Consent.PlanAsync(session, cluster + "/actions/plan", question);

        async Task<FollowedOperation> StartAsync(ShownPlan accepted)
        {
            if (kind == OperationKind.TakeOver)
                await TakeOverStart.WarnAsync(session, cluster, body);
            var answer = await Consent.SendAsync(
                session, accepted, query => new(HttpMethod.Post, $"{cluster}/actions/{kind}{query}") { Json = body });
            return Operations.Followed(session, cluster, answer.Json);
        }
    }

    public async Task<FollowedOperation> StartDrillAsync()
    {
        var name = session.Args.GetValue(DrillVerb.PresetOrSeconds);
        var cuts = PreviewVerb.Cuts(session.Args);
        var seconds = session.Args.GetValue(DrillVerb.Seconds);
        if (session.Args.GetValue(DrillVerb.Nodes) is [_, ..])
            throw new CliException(ExitCode.Usage, "Name either a preset from \"clusterportal get drills\" or links with --cut.");
        var cluster = await session.ClusterAsync();
        var plan = name is null ? new DrillPlan("custom", [new DrillStep("cut", cuts, DrillVerb.UsualSeconds)])
            : (await session.Portal.GetAsync(cluster + "/drills")).AsArray().Select(CliJson.Read<DrillPlan>)
                .FirstOrDefault(d => d.Name == name)
                ?? throw new CliException(ExitCode.NotFound,
                    $"There is no drill \"{name}\". \"clusterportal get drills\" lists them.");
        plan = plan with
        {
            Steps = [.. plan.Steps.Select(step => step with { Seconds = seconds ?? step.Seconds })],
            Why = session.Args.GetValue(Flags.Reason) ?? "",
        };
        return Operations.Followed(session, cluster, await session.Portal.PostAsync(cluster + "/actions/drill", CliJson.Write(plan)));
    }

    private async Task<string?> DefaultOfAsync(ActionVerb verb, ActionVerb.Field field)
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
