using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Shows what an action would interrupt before it is started.</summary>
internal static class ActionForecast
{
    private const int InternalError = 500;

    public static Option[] Options => [Flags.DryRun, Flags.Yes, Flags.Allow, Flags.AllWarnings];

    /// <returns>The operation; null after a dry run.</returns>
    public static Task<JsonNode?> StartAsync(Session session, string cluster, string kind, JsonObject body)
    {
        var request = body.DeepClone();
        request["kind"] = kind;
        return RunAsync(session, () => PlanAsync(session, cluster, "/actions/plan", request),
            query => new(HttpMethod.Post, $"{cluster}/actions/{kind}{query}") { Json = body },
            shown => session.Approval.ObtainAsync(shown));
    }

    /// <inheritdoc cref="StartAsync"/>
    public static Task<JsonNode?> CancelAsync(Session session, string cluster, Guid operation) =>
        RunAsync(session, () => PlanAsync(session, cluster, $"/operations/{operation}/cancel/plan", request: null),
            query => new(HttpMethod.Post, $"{cluster}/operations/{operation}/cancel{query}"), shown =>
            {
                // It is its own consent. During a question, the rollout would go on to the owners.
                session.Approval.Enforce(shown);
                Approval.PrintImpacts(shown);
                return Task.CompletedTask;
            });

    private static async Task<JsonNode?> RunAsync(
        Session session, Func<Task<ShownPlan?>> plan, Func<string, PortalRequest> request, Func<ShownPlan, Task> approve)
    {
        if (session.Args.GetValue(Flags.DryRun) && await plan() is { } shown)
        {
            session.Printer.Print(shown.Json, () => PlanView.Lines(shown, session.ShowsAllWarnings));
            Warn(session, shown.Plan);
            session.Approval.Check(shown);
            return null;
        }

        return (await Consent.SendAsync(session, _ => AnnounceAsync(), request)).Json;

        async Task<ShownPlan?> AnnounceAsync()
        {
            if (await plan() is not { } forecast)
                return null;
            foreach (var note in forecast.Plan.Notes)
                Terminal.Note("Note: " + note);
            Warn(session, forecast.Plan);
            await approve(forecast);
            return forecast;
        }
    }

    private static void Warn(Session session, TopologyPlan plan)
    {
        foreach (var line in PlanView.Warnings(plan, session.ShowsAllWarnings))
            Terminal.Note(line);
    }

    /// <returns>Null: there is no plan, and the command needs none.</returns>
    private static async Task<ShownPlan?> PlanAsync(Session session, string cluster, string route, JsonNode? request)
    {
        var needsPlan = session.Args.GetValue(Flags.DryRun) || session.Approval.IsStrict;
        try
        {
            return ShownPlan.Of(await session.Portal.PostAsync(cluster + route, request)).WithObstacles();
        }
        catch (CliException e) when (e.Status == InternalError && !needsPlan)
        {
            Terminal.Note($"warning: The portal cannot predict what this interrupts. {e.Message}");
        }

        return null;
    }
}
