using System.CommandLine;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Plans and commits the changes of a topology on a member of a cluster without a portal.</summary>
internal sealed class NodeChanges(ParseResult parsed, TimeProvider time) : IChangeBackEnd
{
    /// <summary>Long enough for a restart of the local agent.</summary>
    private static readonly TimeSpan LongestAbsence = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly StateDirectory _state = StateDirectory.Open(parsed.GetRequiredValue(Flags.StateDirectory));
    private readonly Approval _approval = Approval.Of(parsed, CancellationToken.None);

    private Members Members => Members.ThroughAgent(_state.Path);

    public static FileBases BasesOf(StateDirectory state, RevisionEnvelope held) => new(state.Standalone.AppliedFiles, $"{held.ClusterId}");

    public Task<Draft> DraftAsync() => Task.FromResult(Draft.Of(Secrets.Hide(JoinSecret.OfMember(_state).Topology)));

    public async Task<PlannedChange> PlanFileAsync(TopologyFile file)
    {
        var held = JoinSecret.OfMember(_state);
        var bases = BasesOf(_state, held.Revision);
        var applied = TopologyInput.Read(file);
        // A JSON export has no stamp of its own, and its "disabled: false" is not meant to start a group.
        var isRestore = file.IsJson && bases.ExportOf(file)?.Fits(applied.Json) == true;
        var meant = isRestore ? applied.RestoreTo(held.Topology) : applied.ApplyTo(held.Topology);
        var change = ChangeOf(held, meant, file);
        var plan = await change.PlanAsync(applied.Kept(meant), CancellationToken.None) with { File = file };
        var erased = new MemberHistory(_state, held, Members).Objections(file, bases, plan.Plan.Changes, _approval.IsStrict);

        // Standard input may be anybody's file, so it is not remembered.
        var path = parsed.GetRequiredValue(Flags.File);
        var isRemembered = file.Stamp is not null && path != "-" && !path.StartsWith("/dev/", StringComparison.Ordinal);
        return Planned(change, plan with { Objections = erased, ErasesChanges = erased.Count > 0 },
            revision => bases.Applied(file, isRemembered ? ExportStamp.Of(revision.Number, revision.Hash) : null));
    }

    public async Task<PlannedChange> PlanEditAsync(Action<Draft> edit)
    {
        var held = JoinSecret.OfMember(_state);
        var draft = Draft.Of(Secrets.Hide(held.Topology));
        edit(draft);
        var json = draft.Document.ToJsonString();
        var change = ChangeOf(held, OmittedFields.Fill(TopologyInput.ReadEdited(json), json, held.Topology));
        var plan = await change.PlanAsync([], CancellationToken.None);
        return Planned(change, plan with { File = TopologyFile.Edited(json), NamedStop = draft.NamedStop }, _ => { });
    }

    public async Task<PlannedChange> PlanRollbackAsync(long? revision)
    {
        var held = JoinSecret.OfMember(_state);
        if (revision is null && held.Revision.Number == 1)
            throw new CliException(ExitCode.NotFound, RevisionVerbs.NoEarlierRevision);
        var history = new MemberHistory(_state, held, Members);
        var harmless = revision is null ? LastHarmless(history) : null;
        var number = revision ?? harmless!.Number;
        var target = harmless is null ? Named(history, number) : CanonicalJson.ReadStored(harmless.Document);

        var meant = RollbackTarget.Of(target, held.Topology, history.Previous() ?? target);
        var warnings = history.RollbackWarnings(number)
            .Select(harm => ValidationProblem.Of("", EventKind.RevisionRolledBack, harm, "warning"))
            .Concat(RollbackTarget.WorkWarnings(target, meant, held.Topology));
        var change = ChangeOf(held, meant);
        var plan = await change.PlanAsync(warnings, CancellationToken.None);
        if (harmless is not null && harmless.Hash != held.Revision.PreviousHash)
            plan = plan with { Remarks = [ChangeVerbs.SkipNote(number), .. plan.Remarks] };
        return Planned(change, plan, _ => BasesOf(_state, held.Revision).ForgetApplied(), isRollback: true) with { Restores = number };
    }

    private static RevisionEnvelope LastHarmless(MemberHistory history) => history.LastHarmless()
        ?? throw new CliException(ExitCode.NotFound, "No member that answers has the previous revision. Name another, or use apply.");

    private ClusterTopology Named(MemberHistory history, long number) => StoredRevisions.Find(_state, number) ?? history.Ancestor(number)
        ?? throw new CliException(ExitCode.NotFound, StoredRevisions.Missing(_state, number).Message);

    private MemberChange ChangeOf(JoinSecret held, ClusterTopology meant, TopologyFile? file = null) => new(held, Members, meant, file)
    {
        Without = parsed.GetValue(Flags.Without) ?? [],
        IsDryRun = ChangeVerbs.IsDryRun(parsed),
    };

    /// <param name="remember">Is told the revision, unless the change is undone.</param>
    private PlannedChange Planned(MemberChange change, ShownPlan plan, Action<RevisionEnvelope> remember, bool isRollback = false)
    {
        var isTrial = parsed.GetValue(Flags.Trial);
        const string atOnce = "Note: Without a portal, all nodes get the change at once. It is rolled back if it causes a failure.";
        return new(change.Draft.Name, isTrial ? plan with { Remarks = [.. plan.Remarks, atOnce] } : plan, accepted =>
        {
            var mayUndo = isTrial || (!isRollback && _approval.MayUndo(accepted.Plan));
            var isWatched = mayUndo || !parsed.GetValue(Flags.NoWait);
            var (revision, saved) = change.Commit(accepted.Plan, isWatched ? new(_state, time, IsFinal: !mayUndo, isTrial) : null);
            var self = _state.ReadIdentity()!.Node;
            return Task.FromResult(saved with
            {
                ReadStatusAsync = change.Draft.Nodes.Any(node => node.Name == self) ? ReadStatusAsync : null,
                RememberFile = () => remember(revision),
            });
        });
    }

    private async Task<ClusterStatus> ReadStatusAsync()
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(Pause, time))
        {
            try
            {
                return ActionWatch.Look(_state.Path, []).View.Status;
            }
            catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning && time.GetElapsedTime(began) < LongestAbsence)
            {
                // The agent restarts.
            }
        }
    }
}
