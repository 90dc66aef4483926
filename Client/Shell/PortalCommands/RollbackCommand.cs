using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class RollbackCommand
{
    public static async Task RunAsync(Session session, long? revision)
    {
        var path = await session.ClusterAsync();
        var current = await session.Portal.SendAsync(new(HttpMethod.Get, path));
        revision ??= await LastHarmlessAsync(session, path, current);
        var (route, name) = ($"{path}/revisions/{revision}/rollback", $"{current.Json["name"]}");
        var forecast = await PlanAsync(session, route);
        if (forecast?.Plan is { } plan && TopologyRules.Forbid(plan.Problems))
        {
            throw new CliException(ExitCode.Invalid, $"Revision {revision} is no longer a valid topology. Nothing was changed.")
            {
                Details = [.. PlanView.Warnings(plan, withStanding: true)],
            };
        }

        if (forecast is not null && session.Args.GetValue(Flags.DryRun))
        {
            TopologyCommands.Show(session, forecast, $"No changes: {name} matches revision {revision}.");
            return;
        }

        var isTrial = session.Args.GetValue(Flags.Trial) && forecast?.Plan.Changes.Count > 0;
        var service = await ServiceCheck.BeforeAsync(session, path);
        var saved = await Consent.SendAsync(session, async isAgain =>
        {
            var shown = forecast = isAgain ? await PlanAsync(session, route) ?? forecast : forecast;
            if (shown is not null)
                await TopologyCommands.AnnounceAsync(session, shown, Terminal.Note);
            return shown;
        }, query => new(HttpMethod.Post, route + query)
        {
            Headers = [("If-Match", current.ETag), ("X-Change-Reason", session.Args.GetValue(Flags.Reason))],
        }, isTrial);
        Session.BasesOf(current).ForgetApplied();
        if (isTrial)
        {
            await Operations.FollowAsync(session, path, saved.Json);
            return;
        }

        await VoterChange.AwaitAsync(session, path, (long?)saved.Json["number"] ?? 0, forecast?.Plan.Changes ?? []);
        TopologyCommands.Report(session, name, saved.ETag == current.ETag ? "unchanged" : "changed", saved.Json["number"]);
        await service.ConfirmAsync(forecast?.Plan, (long?)saved.Json["number"] ?? 0, mayBeUndone: false);
    }

    /// <summary>The newest earlier revision that was not undone for harm.</summary>
    private static async Task<long> LastHarmlessAsync(Session session, string path, PortalAnswer current)
    {
        var harmful = await RolledBackRevisions.ReadAsync(session, path);
        var query = PortalRequest.Query(("before", $"{current.Json["revision"]}"), ("limit", harmful.Count + 1));
        var earlier = (await session.Portal.GetAsync($"{path}/revisions{query}")).AsArray().ToList();
        var target = earlier.Find(one => !harmful.Contains((long?)one?["number"] ?? 0));
        var number = (long?)target?["number"] ?? throw new CliException(ExitCode.NotFound, "The cluster has no earlier revision.");
        if (target != earlier[0])
            Terminal.Note(ChangeVerbs.SkipNote(number));
        return number;
    }

    /// <returns>Null: there is no plan, and the command needs none.</returns>
    private static async Task<ShownPlan?> PlanAsync(Session session, string route)
    {
        var needsPlan = session.Args.GetValue(Flags.DryRun) || session.Args.GetValue(Flags.Trial) || session.Approval.IsStrict;
        try
        {
            return ShownPlan.Of(await session.Portal.PostAsync(route + "?dryRun=true", body: null));
        }
        catch (CliException e) when (e.Code == ExitCode.Failed && !needsPlan)
        {
            Terminal.Note($"warning: The portal cannot predict what this interrupts. {e.Message}");
        }

        return null;
    }
}
