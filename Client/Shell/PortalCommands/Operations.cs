using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>A portal's operations, with the commands wait and cancel.</summary>
internal static class Operations
{
    private static readonly Argument<Guid?> Id = new("operation")
    {
        Description = "The operation's id; \"get operations\" lists them. Default: the only one that runs.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Wait() =>
        Session.Run(new Command("wait", "Show an operation's progress until it ends.") { Id, Flags.Timeout }, async session =>
        {
            var cluster = await session.ClusterAsync();
            var id = await ChosenAsync(session, cluster, mayHaveEnded: true);
            var operation = Followed(session, cluster, await session.Portal.GetAsync($"{cluster}/operations/{id}"));
            await new OperationFollower(session.Args, operation, session.Cancel).FollowAsync();
        });

    public static Command Cancel()
    {
        const string description =
            "Cancel an operation. A staged rollout is rolled back, a drill ends, and any other action is no longer tracked.";
        var command = new Command("cancel", description)
        {
            Id, Flags.NoWait, Flags.Timeout, Flags.DryRun, Flags.Yes, Flags.Allow, Flags.AllWarnings,
        };
        return Session.Run(command, CancelAsync);
    }

    /// <param name="cluster">Its path.</param>
    public static FollowedOperation Followed(Session session, string cluster, JsonNode started)
    {
        return new(Seen(started), async () => Seen(await session.Portal.GetAsync($"{cluster}/operations/{started["id"]}")),
            () => session.Continues!);

        JsonNode Seen(JsonNode json)
        {
            var operation = CliJson.Read<ClusterOperation>(json);
            session.Continues = session.Node is null ? Continuation(cluster, operation) : "The operation continues.";
            return json;
        }
    }

    private static async Task CancelAsync(Session session)
    {
        var cluster = await session.ClusterAsync();
        var route = $"{cluster}/operations/{await ChosenAsync(session, cluster, mayHaveEnded: false)}/cancel";
        var cancellation = new PlannedRequest<FollowedOperation>(await PlanAsync(), StartAsync) { PlanAgainAsync = PlanAsync };
        await new ActionFlow(session.Args, session.Cancel).CancelAsync(cancellation);

        Task<ShownPlan> PlanAsync() => Consent.PlanAsync(session, route + "/plan", request: null);

        async Task<FollowedOperation> StartAsync(ShownPlan plan) =>
            Followed(session, cluster, (await Consent.SendAsync(session, plan, query => new(HttpMethod.Post, route + query))).Json);
    }

    /// <summary>The commands name the cluster, because apply takes it from a file.</summary>
    private static string Continuation(string cluster, ClusterOperation operation)
    {
        var arguments = $"{operation.Id} -c {Uri.UnescapeDataString(cluster.Split('/')[^1])}";
        var rollBack = operation is { Kind: OperationKind.Apply, MayCancel: true }
            ? $"The rollout goes on to all nodes unless you run \"clusterportal cancel {arguments}\". " : "";
        return $"{rollBack}The operation continues; follow it with: clusterportal wait {arguments}";
    }

    /// <param name="mayHaveEnded">If none runs, the newest one is meant: it may have ended since its --no-wait.</param>
    private static async Task<Guid> ChosenAsync(Session session, string cluster, bool mayHaveEnded)
    {
        if (session.Args.GetValue(Id) is { } given)
            return given;
        var listed = await session.Portal.GetAsync($"{cluster}/operations?limit=200");
        var newestFirst = listed.AsArray().Select(json => CliJson.Read<ClusterOperation>(json!)).ToList();
        var running = newestFirst.FindAll(operation => operation.EndedAt is null);
        if (running.Count > 1)
        {
            throw new CliException(ExitCode.Usage, "Several operations are running. Name one:")
            {
                Details = [.. running.Select(operation => $"{operation.Id}  {operation.Kind} {operation.Subject}")],
            };
        }

        var chosen = running.Count == 0 && mayHaveEnded ? newestFirst.FirstOrDefault() : running.FirstOrDefault();
        return chosen?.Id ?? throw new CliException(ExitCode.NotFound, "No operation is running.");
    }
}
