using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>Requests that overlap. The simulation has one thread, which stands in for the cluster's turn.</summary>
internal sealed partial class SimulatedPortal
{
    /// <summary>Those that are running, newest first.</summary>
    private readonly List<ClusterOperation> _operations = [];

    /// <summary>The rollout's baseline, as it is stored.</summary>
    private string _context = "";

    /// <summary>The number of the revision that the rollout started from.</summary>
    private int _base;

    private Action? _restoreFaults;

    /// <value>Runs that make such typos on purpose leave it off, because they compare each impact with a client.</value>
    public bool AnnouncesUnstartable { get; set; }

    public bool IsOnTrial => _released is not null;

    public ClusterTopology Previous => _revisions[_base - 1];

    /// <param name="seen">Its reports may be a moment old, as they are on another portal.</param>
    public Outlook Plan(ClusterTopology draft, OperationRequest? action, ClusterStatus seen)
    {
        var situation = SituationOf(seen);
        var review = Review(situation.Due, draft);
        return OutlookOf(Forecast.IsForAgents(action) ? situation.OfAction(action!) : situation.OfChange(draft, review, action));
    }

    public DraftReview Review(ClusterTopology before, ClusterTopology draft)
    {
        var altered = new TopologyDelta(before, draft).Resources;
        var unstartable = altered.Where(resource => AnnouncesUnstartable && SimulatedHosts.IsVisiblyWrong(resource));
        return new() { Lacking = [.. SimulatedHosts.Lacking(draft, altered)], Unstartable = [.. unstartable.Select(one => one.Name)] };
    }

    /// <summary>As the admission of an action. Returns the reports that it is then planned from.</summary>
    public ClusterStatus AwaitDelivery(ClusterStatus seen)
    {
        var until = cluster.Elapsed + Situation.LongestDelivery;
        for (; cluster.Elapsed < until && SituationOf(seen).IsDelivering; seen = Status())
            cluster.Run(TimeSpan.FromMilliseconds(20));
        return seen;
    }

    public Outlook PlanCancellation() => OutlookOf(SituationOf(Status()).OfCancellation(Previous));

    public void Stage(ClusterTopology draft)
    {
        _context = StoredJson.Write(mutant.Baseline(StagedBaseline.Of(Status(), Topology, draft, _revisions.Count + 1)));
        (_base, _restoreFaults) = (_revisions.Count, Checks?.KeepFaults());
        Commit(draft);
        _released = new(StringComparer.Ordinal);
        Add(OperationKind.Apply, "", request: null);
    }

    /// <summary>The database is restored from before the rollout. It recovers the revision from the nodes, but not the operation.</summary>
    public void ForgetRollout() => _operations.RemoveAll(operation => operation.Kind == OperationKind.Apply);

    /// <summary>Starts an action without waiting for it, as for an operator who presses Ctrl-C.</summary>
    /// <returns>Follows it to its end.</returns>
    public Action Start(OperationRequest action, ActionPlan plan)
    {
        var operation = Add(action.Kind, plan.Subject, plan.Command is null ? null : action);
        Begin(plan);
        if (plan.Command is not null)
            cluster.Run(TimeSpan.FromMilliseconds(2)); // the turn lasts until the agents have answered
        return () =>
        {
            Follow(plan with { ThroughWithin = TimeSpan.Zero });
            _operations.Remove(operation);
        };
    }

    public ClusterOperation Add(string kind, string subject, OperationRequest? request)
    {
        _operations.Insert(0, new()
        {
            Id = Guid.NewGuid(),
            Kind = kind,
            Subject = subject,
            By = "operator",
            StartedAt = Pictures.Now + cluster.Elapsed + TimeSpan.FromTicks(_operations.Count),
            State = OperationState.Running,
            Request = request,
        });
        return _operations[0];
    }

    private void EndRollout()
    {
        _released = null;
        ForgetRollout();
        Give(cluster.Machines);
    }

    private Situation SituationOf(ClusterStatus seen)
    {
        var now = Status();
        var status = now with { Nodes = [.. now.Nodes.Select(node => seen.Nodes.FirstOrDefault(n => n.Name == node.Name) ?? node)] };
        return new(mutant.Status(status), Topology, _revisions.Index().ToDictionary(r => r.Index + 1L, r => r.Item),
            node => _released?.Contains(node) == false ? _base : _revisions.Count);
    }

    private static Outlook OutlookOf(Forecast forecast) => forecast.WithoutPrediction() ?? forecast.Predict().Outlook;
}
