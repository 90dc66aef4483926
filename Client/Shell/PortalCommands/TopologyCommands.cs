using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>plan and apply.</summary>
internal static class TopologyCommands
{
    // The end of the query, which says what becomes of today's drains, maintenance, stops and nodes out of service.
    private const string KeepUnlisted = "&keep=unlisted";
    private const string KeepAll = "&keep=all";

    public static async Task PlanAsync(Session session)
    {
        var change = await PrepareAsync(session);
        Show(session, change);
        if (session.Args.GetValue(Flags.CheckPlan) && (change.Current is null || change.Forecast.Plan.Changes.Count > 0))
            throw new CliException(ExitCode.WouldChange, $"{change.Cluster} does not match {change.File.Path}.");
    }

    public static async Task ApplyAsync(Session session)
    {
        var change = await PrepareAsync(session);
        if (session.Args.GetValue(Flags.DryRun))
        {
            Show(session, change);
            return;
        }

        if (change.Current is { } current && change.Forecast.Plan.Changes.Count > 0)
        {
            await ChangeAsync(session, change, change.StaysOutdated ? null : Session.BasesOf(current));
            return;
        }

        Warn(session, change.Forecast, change.File);
        if (change.Forecast.Plan.Problems.Any(problem => problem.Code == TopologyPlan.DuplicateCluster))
            await session.Approval.AskAsync();
        var cluster = change.Current ?? await session.Portal.SendAsync(Save(session, change, HttpMethod.Post, "clusters"));
        if (!change.StaysOutdated)
            Session.BasesOf(cluster).Applied(change.File, ExportStamp.Parse(cluster.ETag));
        Report(session, change.Cluster, change.Current is null ? "created" : "unchanged", cluster.Json["revision"]);
    }

    public static async Task<Draft> DraftAsync(Session session, string path) =>
        new((await session.Portal.GetAsync(path + "/topology")).AsObject()) { HasPortal = true };

    /// <summary>Plans and applies the newest topology with this edit.</summary>
    public static async Task EditAsync(Session session, Action<Draft> edit)
    {
        var path = await session.ClusterAsync();
        var current = await session.Portal.SendAsync(new(HttpMethod.Get, path));
        var draft = await DraftAsync(session, path);
        edit(draft);
        draft.SpellOutRemovedWork();
        var (cluster, file) = ($"{current.Json["name"]}", TopologyFile.Edited(draft.Document.ToJsonString()));
        var forecast = await ForecastAsync(session, cluster, file, current, KeepUnlisted) with { NamedStop = draft.NamedStop };
        if (session.Args.GetValue(Flags.DryRun))
            Show(session, forecast, $"No changes: {cluster} has these settings already.", file: file);
        else if (forecast.Plan.Changes.Count == 0)
            Report(session, cluster, "unchanged", current.Json["revision"]);
        else
            await ChangeAsync(session, new Change(file, cluster, current, forecast, KeepUnlisted), bases: null);
    }

    /// <summary>Prints a plan that is not carried out.</summary>
    public static void Show(Session session, ShownPlan forecast, string unchanged, string? heading = null, TopologyFile? file = null)
    {
        session.Printer.Print(forecast.Json, () => forecast.Plan.Changes.Count == 0 ? [unchanged]
            : [.. heading is null ? Array.Empty<string>() : [heading], .. PlanView.Lines(forecast, session.ShowsAllWarnings)]);
        if (!session.Printer.IsTable)
            Approval.PrintObjections(forecast);
        Warn(session, forecast, file);
        session.Approval.Check(forecast);
    }

    /// <summary>Prints the plan of a change before it is made, with its impacts last and next to the question.</summary>
    /// <param name="print">Standard error for a command whose standard output is one line.</param>
    public static Task AnnounceAsync(Session session, ShownPlan forecast, Action<string> print, TopologyFile? file = null)
    {
        foreach (var line in session.Printer.IsTable ? PlanView.Details(forecast.Plan, session.ShowsAllWarnings) : [])
            print(line);
        Warn(session, forecast, file);
        return session.Approval.ObtainAsync(forecast);
    }

    public static void Report(Session session, string cluster, string result, JsonNode? revision) => session.Printer.Print(
        ChangeVerbs.Result(cluster, result, revision?.DeepClone()),
        () => [$"Cluster {cluster} {result}: revision {revision}."]);

    private static void Show(Session session, Change change) =>
        Show(session, change.Forecast, $"No changes: {change.Cluster} matches the file.",
            $"apply would {(change.Current is null ? "create" : "change")} {change.Cluster}:", change.File);

    /// <param name="bases">Null: the change is in none of the user's files, so those are outdated afterwards.</param>
    private static async Task ChangeAsync(Session session, Change change, FileBases? bases)
    {
        var (path, isTrial) = (Session.PathOf(change.Cluster), session.Args.GetValue(Flags.Trial));
        var (service, forecast) = (await ServiceCheck.BeforeAsync(session, path), change.Forecast);
        var saved = await Consent.SendAsync(session, async isAgain =>
        {
            if (isAgain)
            {
                var anew = await ForecastAsync(session, change.Cluster, change.File, change.Current, change.Keep);
                forecast = forecast with { Json = anew.Json, Plan = anew.Plan };
            }

            await AnnounceAsync(session, forecast, Terminal.Line, change.File);
            return forecast;
        }, query => Save(session, change, HttpMethod.Put, $"{path}/topology{query}{change.Keep}"), isTrial, change.File.Stamp is not null);
        if (isTrial)
        {
            session.Continues = Operations.Continuation(path, CliJson.Read<ClusterOperation>(saved.Json));
            // A rollout that is rolled back leaves the file with the base that it had.
            var stamp = await LaterChanges.TryStampOfAsync(session, path, (long?)saved.Json["revision"] ?? 0);
            await Operations.FollowAsync(session, path, saved.Json);
            bases?.Applied(change.File, stamp);
            return;
        }

        bases?.Applied(change.File, ExportStamp.Parse(saved.ETag));
        await VoterChange.AwaitAsync(session, path, (long?)saved.Json["number"] ?? 0, change.Forecast.Plan.Changes);
        Report(session, change.Cluster, "changed", saved.Json["number"]);
        var mayBeUndone = !session.Approval.AllowsAll && Allowance.NeededFor(forecast.Plan.Impacts) != Allowance.Stop;
        await service.ConfirmAsync(forecast.Plan, (long?)saved.Json["number"] ?? 0, mayBeUndone);
    }

    private static PortalRequest Save(Session session, Change change, HttpMethod method, string path) => new(method, path)
    {
        File = change.File,
        Headers = [("If-Match", change.Current?.ETag), ("X-Change-Reason", session.Args.GetValue(Flags.Reason))],
    };

    private static void Warn(Session session, ShownPlan forecast, TopologyFile? file)
    {
        foreach (var line in PlanView.Warnings(forecast.Plan, session.ShowsAllWarnings, file is null ? null : file.Describe))
            Terminal.Note(line);
    }

    /// <summary>Reads the ETag before the plan, so that a change made by someone else in between is never overwritten.</summary>
    private static async Task<Change> PrepareAsync(Session session)
    {
        var file = TopologyFile.Read(session.Args.GetRequiredValue(Flags.File));
        ResolveSecrets(file);
        if (session.NamedCluster is { } named && file.Name is { } declared && named != declared)
        {
            throw new CliException(ExitCode.Invalid,
                $"{file.Path} describes the cluster {declared}, but {named} is chosen. Change the file's name field or the choice.");
        }

        // A file without a usable name is still sent: the portal says what is wrong with it.
        var cluster = file.Name is { } name && name.Any(char.IsAsciiLetterOrDigit) && !name.Any(char.IsControl) ? name : "-";
        var current = await FindAsync(session, cluster);
        // The portal recognises an unchanged export by this comment. A large file is parsed here only if StaysOutdated must know too.
        var isStamped = file is { IsJson: false, Stamp.NamesContent: true };
        var keep = isStamped ? KeepUnlisted : await KeepOfAsync(session, current, file);
        var forecast = await ForecastAsync(session, cluster, file, current, keep);
        if (isStamped && KeepsWork(forecast))
            keep = await KeepOfAsync(session, current, file);
        if (current is not null && forecast.Plan.Changes is [_, ..] planned)
        {
            var erased = await LaterChanges.UndoneAsync(session, current, file, planned);
            forecast = forecast with { Objections = erased, ErasesChanges = erased.Count > 0 };
        }

        return new Change(file, cluster, current, forecast, keep);
    }

    private static async Task<string> KeepOfAsync(Session session, PortalAnswer? current, TopologyFile file) =>
        current is not null && await LaterChanges.IsUnchangedExportAsync(session, current, file) ? KeepAll : KeepUnlisted;

    private static bool KeepsWork(ShownPlan forecast) => forecast.Plan.Problems.Any(problem =>
        problem.Code is OperationKind.Drain or OperationKind.Maintenance or ExclusionReason.Disabled);

    /// <summary>A file without references is left to the portal, which may know more fields than this program.</summary>
    private static void ResolveSecrets(TopologyFile file)
    {
        if (!SecretReference.MayBeIn(file.Text) || ResolvedTopology.WithSecrets(file) is not { HasSecrets: true } resolved)
            return;
        file.JsonWithSecrets = resolved.Problems.Count == 0 ? resolved.Json
            : throw new CliException(ExitCode.Invalid, $"{file.Path} cannot be used. Nothing was changed.")
            {
                Details = [.. resolved.Problems.Select(file.Describe)],
            };
    }

    private static async Task<ShownPlan> ForecastAsync(
        Session session, string cluster, TopologyFile file, PortalAnswer? current, string keep)
    {
        var answer = await session.Portal.SendAsync(new(HttpMethod.Put, Session.PathOf(cluster) + "/topology?dryRun=true" + keep)
        {
            File = file,
            Headers = [("If-None-Match", current is null ? "*" : null)],
        });
        var forecast = ShownPlan.Of(answer.Json);
        if (forecast.Plan.Problems.Any(problem => problem.Severity == "error"))
        {
            throw new CliException(ExitCode.Invalid, $"{file.Path} is not a valid topology. Nothing was changed.")
            {
                Details = [.. forecast.Plan.Problems.Where(problem => problem.Severity == "error").Select(file.Describe)],
            };
        }

        return forecast;
    }

    private static async Task<PortalAnswer?> FindAsync(Session session, string cluster)
    {
        try
        {
            return await session.Portal.SendAsync(new(HttpMethod.Get, Session.PathOf(cluster)));
        }
        catch (CliException e) when (e.Code == ExitCode.NotFound)
        {
            return null;
        }
    }

    /// <param name="Current">Null: the cluster does not exist yet.</param>
    private sealed record Change(TopologyFile File, string Cluster, PortalAnswer? Current, ShownPlan Forecast, string Keep)
    {
        /// <value>A restored export still says "drain: false". That counts once the file is edited, and must then be noticed.</value>
        public bool StaysOutdated => Keep == KeepAll && KeepsWork(Forecast);
    }
}
