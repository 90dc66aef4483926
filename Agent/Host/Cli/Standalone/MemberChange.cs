using System.Runtime.InteropServices;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>One change of a cluster without a portal: planned as the portal would, approved, committed and confirmed.</summary>
internal sealed class MemberChange(JoinSecret held, Members members, TextWriter output)
{
    public required Approval Approval { get; init; }

    /// <value>The members that need not answer.</value>
    public IReadOnlyList<string> Without { get; init; } = [];

    public bool IsDryRun { get; init; }

    /// <value>The file of the draft, if the user has one.</value>
    public TopologyFile? Source { get; init; }

    public bool ShowsAllWarnings { get; init; }

    /// <value>What the command itself asks to stop, if anything.</value>
    public NamedStop? NamedStop { get; init; }

    /// <value>The action that the change carries out, if any.</value>
    public OperationRequest? Action { get; init; }

    /// <value>Lists the later changes that these differences would erase, if that needs consent.</value>
    public Func<IReadOnlyList<TopologyChange>, IReadOnlyList<string>> Objections { get; init; } = _ => [];

    /// <inheritdoc cref="RolloutStart.IsFinal"/>
    public bool IsFinal { get; init; }

    /// <value>Null: the change ends with its commit.</value>
    public RolloutFollower? Rollout { get; init; }

    /// <returns>The plan, and the revision in force afterwards.</returns>
    public async Task<(ShownPlan Plan, RevisionEnvelope Revision)> ApplyAsync(ClusterTopology given, CancellationToken cancel)
    {
        var (draft, warnings) = TopologyInput.Check(given, held.Topology, Source);
        var commit = new MemberCommit(held, members);
        if (commit.IsSettled && CanonicalJson.Write(draft) == CanonicalJson.Write(held.Topology))
        {
            Print([$"Unchanged: revision {held.Revision.Number} has this topology."]);
            return (ShownPlan.OnNode(new([], [])), held.Revision);
        }

        Refuse(commit.Obstacle(draft, IsDryRun ? null : Without));
        var status = members.WithEvents(MemberStatus.Of(Secrets.Hide(held.Topology), commit.Reports).WithoutWatch());
        var plan = await PlanAsync(status, draft, warnings, cancel);
        Refuse(plan.Refusal);
        var obstructed = ShownPlan.OnNode(plan).WithObstacles();
        var erased = Objections(plan.Changes);
        var shown = obstructed with
        {
            Objections = [.. obstructed.Objections, .. erased],
            ErasesChanges = erased.Count > 0,
            NamedStop = NamedStop,
        };
        var erasesUnasked = shown.ErasesChanges && !Approval.Asks && !Approval.AllowsAll;
        var isRefused = !IsDryRun && (Approval.IsStrict || erasesUnasked);
        var printed = isRefused ? shown with { Objections = [] } : shown; // the refusal lists them
        Print(PlanView.Warnings(shown.Plan, ShowsAllWarnings,
            Source is not null ? null : TopologyFile.Edited(CanonicalJson.Write(Secrets.Hide(draft))).Describe));
        var isBrief = Action is not null && !IsDryRun;
        Print([.. isBrief ? Effects(printed) : PlanView.Lines(printed, ShowsAllWarnings), .. commit.Warnings(draft)]);
        if (IsDryRun)
            return (shown, held.Revision);
        await Approval.ProceedAsync(shown);
        return (shown, await RollOutAsync(commit, draft, status, plan, cancel));
    }

    /// <summary>An action's revision is only its means, so its differences are left to --dry-run.</summary>
    private IEnumerable<string> Effects(ShownPlan shown) =>
        ShowsAllWarnings ? PlanView.Lines(shown, withStanding: true) :
        [
            .. PlanView.Impacts(shown), .. PlanView.Messages(shown.Plan.LatentImpacts), .. shown.Objections,
            .. shown.Plan.Notes.Select(note => "Note: " + note),
        ];

    private static void Refuse(string? obstacle)
    {
        if (obstacle is not null)
            throw new AgentException("Nothing was changed. " + obstacle, (int)ExitCode.Conflict);
    }

    private async Task<TopologyPlan> PlanAsync(
        ClusterStatus status, ClusterTopology draft, IReadOnlyList<ValidationProblem> warnings, CancellationToken cancel)
    {
        var planner = new RequestPlanner(new MemberAccess(status, held.Topology, new MemberChannel(members, status, !IsDryRun)));
        var plan = Action is not null ? await planner.PlanActionAsync(Action, cancel)
            : Answers.Ok(await planner.PlanChangeAsync(new(warnings, TopologyDiff.Compute(held.Topology, draft)), draft, true, cancel));
        return plan.Value ?? throw new AgentException("Nothing was changed. " + plan.Error!.Message);
    }

    private async Task<RevisionEnvelope> RollOutAsync(
        MemberCommit commit, ClusterTopology draft, ClusterStatus status, TopologyPlan plan, CancellationToken cancel)
    {
        // The operator's own session may run over the VIP. Its end must not cut the commit short.
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => signal.Cancel = true);
        var next = commit.Sign(draft);
        var before = ClusterView.Of(status);
        var rollout = new ServiceWatch(before, plan, next.Number).IsNeeded ? Rollout : null;
        rollout?.Start(RolloutStart.Of(next, held.Topology, status, plan, Action) with { IsFinal = IsFinal });

        var (stored, late) = commit.Commit(next, draft);
        if (Action is null)
            Report([$"Revision {next.Number} is on {string.Join(", ", stored)}. status shows the result, and rollback undoes it."]);
        Report(held.Topology.Nodes.Where(old => draft.Nodes.All(node => node.Name != old.Name)).Select(removed =>
            $"{removed.Name} still has the cluster's keys, which give root on every node. Purge the agent's package there."));
        if (rollout is not null)
        {
            var mayCutOff = new TopologyDelta(held.Topology, draft).Readdressed().Any(before.IsReporting);
            var (isConfirmed, lines) = await rollout.FollowAsync(next.Number, mayCutOff, cancel);
            Report(lines);
            if (isConfirmed)
                return next;
        }

        return late.Count == 0 ? next : throw new AgentException(
            $"{string.Join(", ", late)} did not confirm revision {next.Number}. A node fetches it from any member that it hears. "
            + "If status there still shows the old one after ten seconds, stop its agent and run join --replace.");
    }

    private void Report(IEnumerable<string> lines)
    {
        try
        {
            Print(lines);
        }
        catch (IOException)
        {
            // The terminal has closed, which must not end a change halfway.
        }
    }

    private void Print(IEnumerable<string> lines) => output.Write(string.Concat(lines.Select(line => Terminal.Safe(line) + "\n")));
}
