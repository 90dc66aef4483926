using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The commands that read and change the topology on a member of a cluster without a portal.</summary>
internal static class ChangeCommands
{
    public static IEnumerable<Command> All(TimeProvider time) =>
        [Plan(time), Apply(time), .. EditVerb.All().Select(verb => Edit(verb, time)), Export(), Rollback(time)];

    private static Command Plan(TimeProvider time) => ChangeSession.Run(
        new("plan", "Show what apply would stop, restart, move and change.") { Flags.File, Flags.CheckPlan, Flags.Output }, time,
        async session =>
        {
            var plan = await ApplyFileAsync(session);
            session.Approval.Enforce(plan);
            if (session.Args.GetValue(Flags.CheckPlan) && plan.Plan.Changes.Count > 0)
                throw new CliException(ExitCode.WouldChange, $"The cluster does not match {session.Args.GetValue(Flags.File)}.");
        });

    private static Command Apply(TimeProvider time) => ChangeSession.Run(
        new("apply", "Change a cluster that has no portal. A change that stops something needs --allow stop.") { Flags.File },
        time, ApplyFileAsync);

    private static async Task<ShownPlan> ApplyFileAsync(ChangeSession session)
    {
        var path = session.Args.GetRequiredValue(Flags.File);
        var file = new TopologyFile(path, TopologyInput.ReadText(path));
        // Standard input may be anybody's file, so it is not remembered.
        var isRemembered = file.Stamp is not null && path != "-" && !path.StartsWith("/dev/", StringComparison.Ordinal);
        var applied = TopologyInput.Read(file);
        var meant = OmittedForwarding.Fill(applied.ApplyTo(session.Topology), applied.Json, session.Topology);
        foreach (var kept in applied.Kept(meant))
            Terminal.Note($"warning: {kept.Message}");
        var (plan, revision) = await session.ApplyAsync(meant, file: file);
        if (!session.IsDryRun && isRemembered)
            session.Bases.Applied(file, ExportStamp.Of(revision.Number, revision.Hash));
        return plan;
    }

    private static Command Edit(EditVerb verb, TimeProvider time) => ChangeSession.Run(verb.Command, time, session =>
    {
        var document = JsonNode.Parse(CanonicalJson.Write(Secrets.Hide(session.Topology)))!;
        verb.Edits(session.Args).ApplyTo(document);
        var json = document.ToJsonString();
        return session.ApplyAsync(OmittedForwarding.Fill(TopologyInput.ReadEdited(json), json, session.Topology));
    });

    private static Command Rollback(TimeProvider time)
    {
        var number = new Argument<long?>("revision") { Description = "Default: the previous one.", Arity = ArgumentArity.ZeroOrOne };
        return ChangeSession.Run(new("rollback", "Apply an earlier revision again.") { number }, time, async session =>
        {
            var previous = session.History.Previous();
            var target = session.Args.GetValue(number) is { } named
                ? Find(session.State, named) ?? session.History.Ancestor(named) ?? throw Missing(session.State, named)
                : previous ?? throw new AgentException("No member that answers has the previous revision. Name another, or use apply.");
            await WarnOfHarmAsync(session, session.Args.GetValue(number));
            var meant = RollbackTarget.Of(target, session.Topology, previous ?? target);
            foreach (var warning in RollbackTarget.WorkWarnings(target, meant, session.Topology))
                Terminal.Note($"warning: {warning.Message}");
            await session.ApplyAsync(meant);
            if (!session.IsDryRun)
                session.Bases.ForgetApplied();
        });
    }

    private static async Task WarnOfHarmAsync(ChangeSession session, long? named)
    {
        foreach (var warning in session.History.RollbackWarnings(named))
        {
            Terminal.Note($"warning: {warning}");
            if (!session.IsDryRun)
                await session.Approval.PauseAsync();
        }
    }

    private static Command Export()
    {
        var (number, directory) = (new Option<long?>("--revision") { Description = "An earlier revision." }, ChangeSession.StateFolder);
        var command = new Command("export", "Print the topology as YAML, with *** for secrets. apply keeps them.") { number, directory };
        command.SetAction(parsed =>
        {
            var state = StateDirectory.Open(parsed.GetRequiredValue(directory));
            var current = state.ReadRevision() ?? throw AgentStart.NotEnrolled(state);
            var newest = CanonicalJson.ReadStored(current.Document);
            var shown = parsed.GetValue(number) is { } earlier ? Find(state, earlier) ?? throw Missing(state, earlier) : newest;
            var hidden = Secrets.Hide(shown, newest);
            var stamp = AppliedFile.ContentOf(hidden);
            // Whoever asks for an earlier revision means to go back, so only the changes from now on count against that file.
            if (parsed.GetValue(number) is not null && state.Standalone.HasKey)
                ChangeSession.BasesOf(state, current).Exported(stamp, ExportStamp.Of(current.Number, current.Hash));
            Console.WriteLine(stamp.Comment);
            Console.Write(Yaml.FromJson(SparseJson.Write(hidden)));
            return ExitCodes.Ok;
        });
        return command;
    }

    private static ClusterTopology? Find(StateDirectory state, long number) =>
        (state.ReadRevision() is { } current && current.Number == number ? current : state.Standalone.Find(number)) is { } found
            ? CanonicalJson.ReadStored(found.Document) : null;

    private static AgentException Missing(StateDirectory state, long number) => new($"This node has no revision {number}. It has "
        + $"{string.Join(", ", state.Standalone.Numbers().Append(state.ReadRevision()?.Number ?? 0))}.");
}
