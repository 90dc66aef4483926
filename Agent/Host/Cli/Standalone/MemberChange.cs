using System.Runtime.InteropServices;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>How the local agent is to watch a change. The flags are those of <see cref="RolloutStart"/>.</summary>
internal sealed record WatchTerms(StateDirectory State, TimeProvider Time, bool IsFinal = false, bool IsTrial = false);

/// <summary>One change of a cluster without a portal: planned as the portal would, and committed on every member.</summary>
internal sealed class MemberChange
{
    private readonly JoinSecret _held;
    private readonly Members _members;
    private readonly MemberCommit _commit;
    private readonly IReadOnlyList<ValidationProblem> _warnings;

    /// <summary>Names the members that have not confirmed the commit; null: all have.</summary>
    private string? _unconfirmed;

    /// <param name="source">The file of the draft, if the user has one.</param>
    public MemberChange(JoinSecret held, Members members, ClusterTopology given, TopologyFile? source)
    {
        _held = held;
        _members = members;
        (Draft, _warnings) = TopologyInput.Check(given, held.Topology, source);
        _commit = new(held, members, withTables: held.Differs(Draft));
    }

    public ClusterTopology Draft { get; }

    /// <value>The members that need not answer.</value>
    public IReadOnlyList<string> Without { get; init; } = [];

    public bool IsDryRun { get; init; }

    private ClusterStatus Before => field ??= _commit.Status();

    /// <param name="known">The warnings that the caller has found.</param>
    public async Task<ShownPlan> PlanAsync(IEnumerable<ValidationProblem> known, CancellationToken cancel)
    {
        if (!_commit.IsNeededFor(Draft))
            return ShownPlan.Of(new TopologyPlan([.. known], []));
        _commit.RequireWay(Draft, IsDryRun ? null : Without);
        var planner = new RequestPlanner(new MemberAccess(Before, _held.Topology, new MemberChannel(_members, Before, !IsDryRun)));
        var validated = new TopologyPlan([.. known, .. _warnings], TopologyDiff.Compute(_held.Topology, Draft));
        var plan = await planner.PlanChangeAsync(validated, Draft, askNodes: true, cancel);
        if (plan.Refusal is { } refusal)
            throw new AgentException("Nothing was changed. " + refusal, ExitCodes.Conflict);
        return ShownPlan.Of(plan) with { Remarks = [.. _commit.Warnings(Draft)] };
    }

    /// <param name="watch">Null: the change ends with its commit.</param>
    /// <returns>With the revision in force afterwards.</returns>
    public (RevisionEnvelope Revision, SavedChange Saved) Commit(TopologyPlan plan, WatchTerms? watch)
    {
        if (!_commit.IsNeededFor(Draft))
            return (_held.Revision, new(_held.Revision.Number, IsChanged: false));

        // The operator's own session may run over the VIP. Its end must not cut the commit short.
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => signal.Cancel = true);
        var next = _commit.Sign(Draft);
        var rollout = watch is null ? null : RolloutOf(next, plan, watch);
        rollout?.Start();
        var (stored, late) = _commit.Commit(next, Draft);
        var keyHolders = _held.Topology.Nodes.Where(old => Draft.Nodes.All(node => node.Name != old.Name)).Select(removed =>
            $"{removed.Name} still has the cluster's keys, which give root on every node. Purge the agent's package there.");
        if (late.Count > 0)
        {
            _unconfirmed = $"Revision {next.Number} is on {string.Join(", ", stored)}. {string.Join(", ", late)} did not confirm it. "
                + "A node fetches it from any member that it hears. If status there still shows the old one after ten seconds, "
                + "stop its agent and run join --replace.";
        }

        return (next, new(next.Number, IsChanged: true)
        {
            Before = Before,
            Warnings = [.. keyHolders.Append(_unconfirmed).OfType<string>()],
            JudgeAsync = rollout is null ? null : () => Task.FromResult(rollout.Look()),
        });
    }

    /// <summary>For join and a followed file, which ask nobody.</summary>
    /// <param name="allow">An <see cref="Allowance"/>; null: the default.</param>
    /// <param name="log">Gets the plan and the result.</param>
    /// <returns>The revision in force afterwards.</returns>
    public async Task<RevisionEnvelope> ApplyAsync(string? allow, WatchTerms? watch, TextWriter log, CancellationToken cancel)
    {
        var plan = await PlanAsync([], cancel);
        Log([.. PlanView.Warnings(plan, withStanding: false), .. PlanView.Lines(plan, withStanding: false)]);
        new Approval(allow, yes: true, cancel).Require(plan);
        var (revision, saved) = Commit(plan.Plan, watch);
        Log([ChangeVerbs.ResultLine(Draft.Name, saved.IsChanged ? "changed" : "unchanged", saved.Revision), .. saved.Warnings]);
        var verdict = saved.JudgeAsync is { } judge ? await Confirmation.AwaitAsync(judge, new(seconds: null, cancel)) : null;
        Log(verdict is null ? [] : Confirmation.Lines(verdict));
        if (verdict?.Result != ServiceResult.Confirmed && _unconfirmed is not null)
            throw new AgentException(_unconfirmed);
        return revision;

        void Log(IEnumerable<string> lines) => log.Write(string.Concat(lines.Select(line => Terminal.Safe(line) + "\n")));
    }

    /// <summary>Null: the change has nothing to lose.</summary>
    private RolloutFollower? RolloutOf(RevisionEnvelope next, TopologyPlan plan, WatchTerms watch)
    {
        var before = ClusterView.Of(RelayedReport.InEach(Before));
        if (!watch.IsTrial && !new ServiceWatch(before, plan, next.Number).IsNeeded)
            return null;
        var start = RolloutStart.Of(next, _held.Topology, before.Status, plan, action: null);
        var deputies = RolloutDeputy.Candidates(Before, Draft);
        return new(watch.State, start with { IsFinal = watch.IsFinal, IsTrial = watch.IsTrial }, deputies, watch.Time)
        {
            MayCutOff = new TopologyDelta(_held.Topology, Draft).Readdressed().Any(before.IsReporting),
        };
    }
}
