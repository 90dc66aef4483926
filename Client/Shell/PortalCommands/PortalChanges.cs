using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Has a portal plan the changes of a topology.</summary>
internal sealed class PortalChanges(Session session) : IChangeBackEnd
{
    // The end of the query, which says what becomes of today's drains, maintenance, stops and nodes out of service.
    private const string KeepUnlisted = "&keep=unlisted";
    private const string KeepAll = "&keep=all";

    public async Task<Draft> DraftAsync() => await DraftAsync(await session.ClusterAsync());

    public async Task<PlannedChange> PlanFileAsync(TopologyFile file)
    {
        ResolveSecrets(file);
        if (session.NamedCluster is { } named && file.Name is { } declared && named != declared)
        {
            throw new CliException(ExitCode.Invalid,
                $"{file.Path} describes the cluster {declared}, but {named} is chosen. Change the file's name field or the choice.");
        }

        // A file without a usable name is still sent: the portal says what is wrong with it.
        var cluster = file.Name is { } name && name.Any(char.IsAsciiLetterOrDigit) && !name.Any(char.IsControl) ? name : "-";
        if (await FindAsync(cluster) is not { } current)
            return new(cluster, await PlanAsync(cluster, file, KeepUnlisted, isNew: true), _ => CreateAsync(file)) { IsNew = true };

        // The portal recognises an unchanged export by this comment. A large file is parsed here only if staysOutdated must know too.
        var isStamped = file is { IsJson: false, Stamp.NamesContent: true };
        var keep = isStamped ? KeepUnlisted : await KeepOfAsync(current, file);
        var plan = await PlanAsync(cluster, file, keep);
        if (isStamped && KeepsWork(plan))
            keep = await KeepOfAsync(current, file);
        var erased = plan.Plan.Changes is [_, ..] planned ? await LaterChanges.UndoneAsync(session, current, file, planned) : [];

        // A restored export still says "drain: false". That counts once the file is edited, and must then be noticed.
        var staysOutdated = keep == KeepAll && KeepsWork(plan);
        var bases = Session.BasesOf(current);
        var save = new PortalSave(session, current) { Saved = stamp => bases.Applied(file, staysOutdated ? null : stamp) };
        return Replacement(cluster, plan with { Objections = erased, ErasesChanges = erased.Count > 0 }, keep, save);
    }

    public async Task<PlannedChange> PlanEditAsync(Action<Draft> edit)
    {
        var path = await session.ClusterAsync();
        var current = await session.Portal.SendAsync(new(HttpMethod.Get, path));
        var draft = await DraftAsync(path);
        edit(draft);
        draft.SpellOutRemovedWork();
        var cluster = $"{current.Json["name"]}";
        var plan = await PlanAsync(cluster, TopologyFile.Edited(draft.Document.ToJsonString()), KeepUnlisted);
        return Replacement(cluster, plan with { NamedStop = draft.NamedStop }, KeepUnlisted, new(session, current));
    }

    public async Task<PlannedChange> PlanRollbackAsync(long? revision)
    {
        var path = await session.ClusterAsync();
        var current = await session.Portal.SendAsync(new(HttpMethod.Get, path));
        var (target, hasSkipped) = revision is { } named ? (named, false) : await LastHarmlessAsync(path, current);
        var route = $"/revisions/{target}/rollback";
        var plan = await PredictAsync();
        if (TopologyRules.Forbid(plan.Plan.Problems))
        {
            throw new CliException(ExitCode.Invalid, $"Revision {target} is no longer a valid topology. Nothing was changed.")
            {
                Details = [.. PlanView.Warnings(plan, withStanding: true)],
            };
        }

        var save = new PortalSave(session, current) { IsRollback = true, Saved = _ => Session.BasesOf(current).ForgetApplied() };
        plan = hasSkipped ? plan with { Remarks = [ChangeVerbs.SkipNote(target), .. plan.Remarks] } : plan;
        return new($"{current.Json["name"]}", plan, accepted => save.SendAsync(accepted, HttpMethod.Post, query => route + query))
        {
            Restores = target,
            PlanAgainAsync = PredictAsync,
        };

        Task<ShownPlan> PredictAsync() => Consent.PlanAsync(session, $"{path}{route}?dryRun=true", request: null);
    }

    private static bool KeepsWork(ShownPlan plan) => plan.Plan.Problems.Any(problem =>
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

    private async Task<string> KeepOfAsync(PortalAnswer current, TopologyFile file) =>
        await LaterChanges.IsUnchangedExportAsync(session, current, file) ? KeepAll : KeepUnlisted;

    private async Task<Draft> DraftAsync(string path) =>
        new((await session.Portal.GetAsync(path + "/topology")).AsObject()) { HasPortal = true };

    private PlannedChange Replacement(string cluster, ShownPlan plan, string keep, PortalSave save)
    {
        return new(cluster, plan, SaveAsync) { PlanAgainAsync = PlanAgainAsync };

        Task<SavedChange> SaveAsync(ShownPlan accepted) => accepted.Plan.Changes.Count == 0
            ? Task.FromResult(save.Unchanged())
            : save.SendAsync(accepted, HttpMethod.Put, query => $"/topology{query}{keep}");

        async Task<ShownPlan> PlanAgainAsync()
        {
            var anew = await PlanAsync(cluster, plan.File!, keep);
            return plan with { Json = anew.Json, Plan = anew.Plan };
        }
    }

    private async Task<SavedChange> CreateAsync(TopologyFile file)
    {
        var created = await session.Portal.SendAsync(new(HttpMethod.Post, "clusters")
        {
            File = file,
            Headers = [("X-Change-Reason", session.Args.GetValue(Flags.Reason))],
        });
        Session.BasesOf(created).Applied(file, ExportStamp.Parse(created.ETag));
        return new((long?)created.Json["revision"] ?? 0, IsChanged: true);
    }

    private async Task<ShownPlan> PlanAsync(string cluster, TopologyFile file, string keep, bool isNew = false)
    {
        var answer = await session.Portal.SendAsync(new(HttpMethod.Put, Session.PathOf(cluster) + "/topology?dryRun=true" + keep)
        {
            File = file,
            Headers = [("If-None-Match", isNew ? "*" : null)],
        });
        var plan = ShownPlan.Of(answer.Json) with { File = file };
        if (plan.Plan.Problems.Any(problem => problem.Severity == "error"))
        {
            throw new CliException(ExitCode.Invalid, $"{file.Path} is not a valid topology. Nothing was changed.")
            {
                Details = [.. plan.Plan.Problems.Where(problem => problem.Severity == "error").Select(file.Describe)],
            };
        }

        return plan;
    }

    /// <summary>The newest earlier revision that was not undone for harm.</summary>
    private async Task<(long Revision, bool HasSkipped)> LastHarmlessAsync(string path, PortalAnswer current)
    {
        var harmful = await RolledBackRevisions.ReadAsync(session, path);
        var query = PortalRequest.Query(("before", $"{current.Json["revision"]}"), ("limit", harmful.Count + 1));
        var earlier = (await session.Portal.GetAsync($"{path}/revisions{query}")).AsArray().ToList();
        var target = earlier.Find(one => !harmful.Contains((long?)one?["number"] ?? 0));
        var number = (long?)target?["number"] ?? throw new CliException(ExitCode.NotFound, RevisionVerbs.NoEarlierRevision);
        return (number, target != earlier[0]);
    }

    private async Task<PortalAnswer?> FindAsync(string cluster)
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
}
