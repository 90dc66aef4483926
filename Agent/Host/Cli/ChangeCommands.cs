using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The commands that change the topology on a member of a cluster without a portal.</summary>
internal static class ChangeCommands
{
    public static async Task PlanAsync(ChangeSession session)
    {
        var plan = await ApplyFileAsync(session);
        session.Approval.Enforce(plan);
        if (session.Args.GetValue(Flags.CheckPlan) && plan.Plan.Changes.Count > 0)
            throw new CliException(ExitCode.WouldChange, $"The cluster does not match {session.Args.GetValue(Flags.File)}.");
    }

    public static async Task<ShownPlan> ApplyFileAsync(ChangeSession session)
    {
        var path = session.Args.GetRequiredValue(Flags.File);
        var file = TopologyFile.Read(path);
        // Standard input may be anybody's file, so it is not remembered.
        var isRemembered = file.Stamp is not null && path != "-" && !path.StartsWith("/dev/", StringComparison.Ordinal);
        var applied = TopologyInput.Read(file);
        // A JSON export has no stamp of its own, and its "disabled: false" is not meant to start a group.
        var isRestore = file.IsJson && session.Bases.ExportOf(file)?.Fits(applied.Json) == true;
        var meant = isRestore ? applied.RestoreTo(session.Topology) : applied.ApplyTo(session.Topology);
        foreach (var kept in applied.Kept(meant))
            Terminal.Note($"warning: {kept.Message}");
        var (plan, revision) = await session.ApplyAsync(meant, file: file);
        if (!session.IsDryRun && isRemembered)
            session.Bases.Applied(file, ExportStamp.Of(revision.Number, revision.Hash));
        return plan;
    }

    public static Draft DraftOf(ChangeSession session) => Draft.Of(Secrets.Hide(session.Topology));

    public static Task EditAsync(ChangeSession session, Action<Draft> edit)
    {
        var draft = DraftOf(session);
        edit(draft);
        var json = draft.Document.ToJsonString();
        return session.ApplyAsync(OmittedFields.Fill(TopologyInput.ReadEdited(json), json, session.Topology), namedStop: draft.NamedStop);
    }

    public static async Task RollbackAsync(ChangeSession session)
    {
        var number = session.Args.GetValue(ChangeVerbs.RollbackRevision);
        var previous = session.History.Previous();
        var target = number is { } named ? await NamedTargetAsync(session, named) : DefaultTarget(session);
        var meant = RollbackTarget.Of(target, session.Topology, previous ?? target);
        foreach (var warning in RollbackTarget.WorkWarnings(target, meant, session.Topology))
            Terminal.Note($"warning: {warning.Message}");
        await session.ApplyAsync(meant);
        if (!session.IsDryRun)
            session.Bases.ForgetApplied();
    }

    private static ClusterTopology DefaultTarget(ChangeSession session)
    {
        var target = session.History.LastHarmless()
            ?? throw new AgentException("No member that answers has the previous revision. Name another, or use apply.");
        if (target.Hash != session.PreviousHash)
            Terminal.Note(ChangeVerbs.SkipNote(target.Number));
        return CanonicalJson.ReadStored(target.Document);
    }

    private static async Task<ClusterTopology> NamedTargetAsync(ChangeSession session, long number)
    {
        var target = HistoryCommands.Find(session.State, number) ?? session.History.Ancestor(number)
            ?? throw HistoryCommands.Missing(session.State, number);
        foreach (var warning in session.History.RollbackWarnings(number))
        {
            Terminal.Note($"warning: {warning}");
            if (!session.IsDryRun)
                await session.Approval.AskAsync();
        }

        return target;
    }
}
