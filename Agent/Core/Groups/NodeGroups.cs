using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Composes the parts that run this node's groups, and routes the inputs for them.</summary>
internal sealed class NodeGroups
{
    private readonly GroupRestarts _restarts;
    private readonly GroupFailures _failures;
    private readonly GroupResults _results;
    private readonly GroupEligibility _eligibility;
    private readonly HandMigrations _handMigrations;

    public NodeGroups(
        StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, Func<bool> needsMajority,
        Func<AttributeTable> attributes, NodeHandover? handover)
    {
        Table = new LocalGroups(cluster, self);
        Probes = new GroupProbes(step, cluster, peers, Table);
        Control = new GroupControl(step, cluster, peers, Table, Probes);
        StopLimits = new StopLimits(cluster, self, peers);
        _restarts = new GroupRestarts(step, cluster, peers, Table, Control, Probes, StopLimits);
        _failures = new GroupFailures(step, cluster, self, Table, Control, _restarts);
        var successors = new Successors(cluster, peers, attributes);
        Carriers = new CarrierLosses(step, cluster, peers, needsMajority, Table, _failures, successors);
        Roles = new PrimaryRoles(cluster, Table, Carriers, successors);
        _handMigrations = new HandMigrations(step, peers, _failures);
        _eligibility = new GroupEligibility(step, Table, _failures);
        Revisions = new GroupRevisions(cluster, Table, Control, _failures, Probes, _eligibility);
        _results = new GroupResults(step, cluster, Table, Control, _failures, Revisions);
        Retries = new AppendRetries(step, self, peers, Table, Control);
        Migrations = new GroupMigrations(step, cluster, self, peers, Table, Control);
        Clones = new Clones(step, cluster, self, peers, Table, Control);
        Orders = new OrderFollower(step, cluster, Table, Control, Migrations, new FormerVips(cluster, peers), Clones);
        Inherited = new InheritedGroups(step, cluster, Table, Control, Revisions);
        Proven = new ProvenParts(peers, Table);
        Yields = new GroupYields(step, cluster, Table);
        Notifications = new Notifications(step, cluster, peers, Table, _eligibility, handover);
    }

    public LocalGroups Table { get; }

    public GroupProbes Probes { get; }

    public GroupControl Control { get; }

    public StopLimits StopLimits { get; }

    public GroupRevisions Revisions { get; }

    public AppendRetries Retries { get; }

    public GroupMigrations Migrations { get; }

    public OrderFollower Orders { get; }

    public InheritedGroups Inherited { get; }

    public ProvenParts Proven { get; }

    public GroupYields Yields { get; }

    public Clones Clones { get; }

    public CarrierLosses Carriers { get; }

    public PrimaryRoles Roles { get; }

    public Notifications Notifications { get; }

    public Instant NextDeadline => Instant.Min(Instant.Min(Retries.NextDeadline, Carriers.NextDeadline),
        Instant.Min(Instant.Min(_failures.NextDeadline, Probes.NextDeadline), Instant.Min(_restarts.NextDeadline, Clones.NextDeadline)));

    /// <summary>Ignores the inputs of other parts.</summary>
    public void Take(NodeInput input)
    {
        switch (input)
        {
            case GroupResult result:
                Roles.Take(result);
                _results.Take(result);
                break;
            case ResourceEnded ended: _results.Take(ended); break;
            case GroupFailure failure: _failures.Take(failure); break;
            case CarrierLost lost: Carriers.Take(lost); break;
            case CarrierReturned returned: Carriers.Take(returned); break;
            case StartAbandoned abandoned: Roles.Take(abandoned); break;
            case FailuresKnown known: _failures.Take(known); break;
            case CleanupRequested cleanup: _failures.Take(cleanup); break;
            case ServedFacts facts: Yields.Take(facts); break;
            case RestartRequested restart: _restarts.Take(restart); break;
            case ProbeResult probe: Probes.Take(probe); break;
            case MigrationResult migration: Migrations.Take(migration); break;
            case ConditionsChanged conditions: _eligibility.Take(conditions); break;
            default: break;
        }
    }

    /// <summary>What needs neither an order nor a lease.</summary>
    public void Advance()
    {
        Inherited.Reconcile();
        _failures.ClearExpired();
        Carriers.Advance();
        foreach (var group in Table.All)
        {
            Probes.Advance(group);
            _restarts.Advance(group);
            _handMigrations.Advance(group);
        }
    }
}
