using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>
/// The portal's own plan, rollout, actions and view over simulated agents. Only its database and connections are replaced.
/// </summary>
internal sealed partial class SimulatedPortal(Cluster cluster, ClusterTopology first, Prng random, Mutant mutant)
{
    private readonly Dictionary<string, NodeStatus> _nodes = new(StringComparer.Ordinal);
    private readonly List<ClusterTopology> _revisions = [first];

    /// <summary>Null: no rollout is under way.</summary>
    private HashSet<string>? _released;

    /// <value>Null: the nodes run no conditions, pings or tests of fence devices.</value>
    public SimulatedChecks? Checks { get; init; }

    /// <value>An agent has logged an event since the portal last looked.</value>
    public bool HasNews { get; set; }

    /// <value>Newest first.</value>
    public List<ClusterEvent> Events { get; } = [];

    public IReadOnlyList<ClusterTopology> Revisions => _revisions;

    public ClusterTopology Topology => _revisions[^1];

    /// <summary>A machine without power leaves its connection open, so its last report stays.</summary>
    public ClusterStatus Status()
    {
        var now = Pictures.Now + cluster.Elapsed;
        foreach (var machine in cluster.Machines.Where(machine => machine.Healthy))
        {
            var report = machine.Agent!.Report() with { At = now };
            report = SimulatedTable.AddTo(Checks?.AddTo(report) ?? report, machine.Topology, Checks);
            _nodes[machine.Name] = new() { Name = machine.Name, Enrolled = true, Connected = true, ReportedAt = now, Report = report };
        }

        return new()
        {
            Version = 1,
            At = now,
            Cluster = new(Guid.Empty, Topology.Name, _revisions.Count, "", Pictures.Now),
            Topology = Topology,
            RecentEvents = [.. Events],
            Operations = [.. _operations],
            Nodes = [.. Topology.Nodes.Select(node => _nodes.GetValueOrDefault(node.Name) ?? new() { Name = node.Name })],
        };
    }

    /// <summary>Null: the portal would not accept the action.</summary>
    public ActionPlan? Prepare(OperationRequest action) => new ActionPlanner(action, Status()).Plan().Value;

    public Outlook Plan(ClusterTopology draft, OperationRequest? action) => Plan(draft, action, Status());

    public void Apply(ClusterTopology draft)
    {
        Commit(draft);
        EndRollout();
    }

    /// <summary>A member of a cluster without a portal knows only what the members answer now.</summary>
    public ClusterStatus StatusOnNode()
    {
        var reports = Status().Nodes.Where(node => cluster[node.Name].Healthy).Select(node => node.Report!).ToList();
        return MemberStatus.Of(Topology, reports) with { RecentEvents = [.. Events.Where(e => cluster[e.Node].Healthy)] };
    }

    public void Record(string node, EmitEvent said)
    {
        var id = Events.Count + 1;
        Events.Insert(0, new(id, Topology.Name, node, id, Pictures.Now + cluster.Elapsed, said.Kind, said.Severity, said.Data));
    }

    /// <summary>An agent that connects gets the revision that is due for it.</summary>
    public void PowerOn(Machine machine)
    {
        machine.PowerOn(cluster.AnyRate());
        Checks?.Follow(machine, machine.Topology);
        if (_released?.Contains(machine.Name) != false)
            Give([machine]);
    }

    /// <summary>Agents report once a second and after each event. To judge the same reports again would double the cost of a run.</summary>
    private void AwaitReports()
    {
        var until = cluster.Elapsed + TimeSpan.FromSeconds(1);
        HasNews = Checks is null;
        do
            cluster.Run(Rollout.LookEvery);
        while (!HasNews && cluster.Elapsed < until);
    }

    private void Commit(ClusterTopology draft)
    {
        _revisions.Add(draft);
        cluster.AddRevision(draft);
    }

    /// <summary>Not all at the same instant: each has its own connection and disk.</summary>
    private void Give(IEnumerable<Machine> machines)
    {
        var revision = _revisions.Count - 1;
        foreach (var machine in machines.Where(machine => machine.Powered))
        {
            cluster.Scheduler.After(TimeSpan.FromMilliseconds(random.Below(20)), () =>
            {
                if (revision >= machine.Agent?.Core.Revision)
                    Checks?.Follow(machine, cluster.Revisions[revision]);
                machine.TakeRevision(revision);
                if (!machine.Declared)
                    machine.AskToStop();
                machine.StartAgent(); // of a node that the revision brings back
                Checks?.Follow(machine, machine.Topology);
            });
        }
    }
}
