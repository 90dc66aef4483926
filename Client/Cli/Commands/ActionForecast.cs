using System.Text.Json.Nodes;
using ClusterPortal.Client.Cli.Errors;
using ClusterPortal.Client.Cli.Output;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Cli.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>Shows what an action would interrupt before it is started.</summary>
internal static class ActionForecast
{
    private const int InternalError = 500;

    /// <returns>False after a dry run.</returns>
    public static async Task<bool> ClearAsync(Session session, string cluster, string kind, JsonObject body)
    {
        if (await PlanAsync(session, cluster, kind, body) is not { } forecast)
            return true;
        var obstacles = forecast.Plan.Problems.ToLookup(problem => problem.Code == OperationRequest.Obstructed);
        forecast = forecast with
        {
            Plan = forecast.Plan with { Problems = [.. obstacles[false]] },
            Objections = [.. obstacles[true].Select(problem => problem.Message)],
        };
        if (session.Args.GetValue(Consent.DryRunOption))
        {
            session.Printer.Print(forecast.Json, () => PlanView.Lines(forecast, session.ShowsAllWarnings));
            Warn(session, forecast.Plan);
            Consent.Check(session, forecast);
            return false;
        }

        foreach (var note in forecast.Plan.Notes)
            Terminal.Note("Note: " + note);
        Warn(session, forecast.Plan);
        await Consent.ObtainAsync(session, forecast, impact => IsNamed(kind, body, impact));
        return true;
    }

    private static void Warn(Session session, TopologyPlan plan)
    {
        foreach (var line in PlanView.Warnings(plan, session.ShowsAllWarnings))
            Terminal.Note(line);
    }

    private static bool IsNamed(string kind, JsonObject body, Impact impact) => (kind, impact.Effect) switch
    {
        (OperationKind.Standby, ImpactEffect.Move) => impact.From == (string?)body["node"],
        (OperationKind.Fence, ImpactEffect.Move) => impact.From == (string?)body["target"],
        (OperationKind.Move, ImpactEffect.Move) => impact.Group == (string?)body["group"] && impact.To == (string?)body["target"],
        (OperationKind.Restart, ImpactEffect.Restart) => impact.Group == (string?)body["group"],
        _ => false,
    };

    /// <summary>By a route of its own, because a portal before 0.3.0 ignores dryRun and would carry the action out.</summary>
    /// <returns>Null: there is no plan, and the command needs none.</returns>
    private static async Task<Forecast?> PlanAsync(Session session, string cluster, string kind, JsonObject body)
    {
        var needsPlan = session.Args.GetValue(Consent.DryRunOption) ? "--dry-run" : Consent.IsStrict(session) ? "--allow" : null;
        var request = body.DeepClone();
        request["kind"] = kind;
        try
        {
            return Forecast.Of(await session.Portal.PostAsync(cluster + "/actions/plan", request));
        }
        catch (CliException e) when (e.Code == ExitCode.NotFound)
        {
            await session.Portal.GetAsync(cluster); // fails if it is the cluster that is missing
            if (needsPlan is not null)
                throw Forecast.TooOld(needsPlan);
            Terminal.Note("warning: This portal is too old to predict what the action interrupts.");
        }
        catch (CliException e) when (e.Status == InternalError && needsPlan is null)
        {
            Terminal.Note($"warning: The portal cannot predict what this interrupts. {e.Message}");
        }

        return null;
    }
}
