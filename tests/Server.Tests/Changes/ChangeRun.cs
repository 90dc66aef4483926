using ClusterPortal.Agent.Simulation;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>
/// One seeded administrator: edits, typos, actions and rollbacks among host faults, each compared with what clients saw.
/// </summary>
internal sealed partial class ChangeRun
{
    private const int Steps = 6;

    /// <summary>Longer than the slowest start, and than a monitor's interval.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(11);

    private readonly Prng _random;
    private readonly Edits _edits;
    private readonly Cluster _cluster;
    private readonly SimulatedPortal _portal;
    private readonly List<string> _story = [];
    private readonly List<ClusterTopology> _good = [];
    private List<Client> _clients = [];

    private ChangeRun(ulong seed, Mutant mutant, TextWriter? log)
    {
        _random = new(seed);
        _edits = new(_random.Fork());
        var topology = _edits.Cluster(nodes: _random.OneIn(4) ? 5 : 3);
        _cluster = new(topology, seed, log, paths: 1);
        _cluster.Troubles.Behaviour = SimulatedHosts.BehaviourOf;
        _cluster.Troubles.MissingInterface = SimulatedHosts.MissingInterface;
        _cluster.Scheduler.AfterEach = () => _clients.ForEach(client => client.Ask());
        _portal = new(_cluster, topology, _random.Fork(), mutant);
    }

    /// <summary>The story up to the first broken guarantee; null if all held.</summary>
    public static string? Failure(ulong seed, Mutant mutant, TextWriter? log = null)
    {
        var run = new ChangeRun(seed, mutant, log);
        try
        {
            run.Play();
            return null;
        }
        catch (InvariantException broken)
        {
            return $"seed {seed}: {broken.Message}\n    {string.Join("\n    ", run._story)}";
        }
    }

    private static void Require(IEnumerable<string> differences)
    {
        if (string.Join("; ", differences) is { Length: > 0 } found)
            throw new InvariantException(found);
    }

    private void Play()
    {
        _cluster.PowerOnAll();
        Settle();
        for (var step = 0; step < Steps; step++)
        {
            _good.Add(_portal.Topology);
            Action next = _random.Below(13) switch
            {
                < 5 => () => Change(_edits.Valid(_portal.Topology)),
                < 8 => () => Mistype(_edits.Typo(_portal.Topology)),
                < 10 => () => Act(DrawAction()),
                12 => Maintain,
                10 => () => Change(new("roll back", RollbackTarget.Of(_random.Pick(_good), _portal.Topology, _good[^1]))),
                _ => Fault,
            };
            next();
        }

        Overlap();
    }

    /// <summary>
    /// The plan is what happens, staged or not. A rollout may refuse only what leaves something unserved that it declares.
    /// </summary>
    private void Change(Edit edit)
    {
        if (!IsAccepted(edit.Draft))
            return;
        var (isStaged, before) = (_random.OneIn(2), _portal.Topology);
        var (plan, guarantees) = Begin(edit.What + (isStaged ? ", staged" : ""), edit.Draft, action: null);
        // Nothing starts on a node in maintenance, so a rollback cannot undo an announced stop there.
        var restorable = _clients.FindAll(client => !before.Nodes.Any(node => node.Name == client.Node && node.Maintenance)
            || !plan.Any(impact => client.IsSubjectOf(impact) && impact.Effect == ImpactEffect.Stop));
        var (harm, began) = (Make(edit.Draft, isStaged), _cluster.Elapsed);
        Require(guarantees.NothingUnannounced());
        if (harm is null)
        {
            var changesMembers = before.Timing != edit.Draft.Timing || !before.Nodes.SequenceEqual(edit.Draft.Nodes);
            Require(guarantees.PlanHappened(changesMembers ? 2 * Math.Max(before.Timing.DeadtimeMs, edit.Draft.Timing.DeadtimeMs) : 0));
            return;
        }

        Require(AllServed(restorable, began));
        Begin("the same at once", edit.Draft, action: null);
        Make(edit.Draft, isStaged: false);
        if (Client.For(_cluster, edit.Draft).TrueForAll(client => client.Node is not null))
            throw new InvariantException($"rolled back ({harm}), although a plain apply serves everything");
    }

    /// <summary>A rollout does not keep a mistake, and a rollback ends it without interrupting more than its own plan says.</summary>
    private void Mistype(Edit typo)
    {
        var (isStaged, good, view) = (!_random.OneIn(3), _portal.Topology, ClusterView.Of(_portal.Status()));
        if (typo.Group is null || view.OwnerOf(typo.Group) is not { } owner || view.ReportOf(owner)!.Membership.Maintenance
            || view.Problems.Any(p => p.Severity == ProblemSeverity.Critical)
            || (typo.Mistake == Mistake.DeadServers && !view.Services.Any(s => s.Declared.Group == typo.Group)))
            return;
        var hasStandby =
            view.Reports.Any(r => r.Node != owner && good.Nodes.Any(n => n.Name == r.Node && n.Roles.Contains(NodeRole.Director)));
        var (_, guarantees) = Begin(typo.What + (isStaged ? ", staged" : ""), typo.Draft, action: null);
        var served = _clients;
        if (isStaged && Make(typo.Draft, isStaged) is null)
            throw new InvariantException("the rollout kept the mistake");
        if (!isStaged)
        {
            _portal.Apply(typo.Draft);
            _cluster.Run(TimeSpan.FromSeconds(_random.Pick([2, 15, 45])));
        }

        Require(typo.Mistake switch
        {
            Mistake.Appended => guarantees.NothingInterrupted(),
            Mistake.OnStandby when isStaged && hasStandby => guarantees.NothingInterrupted(),
            Mistake.DeadServers when isStaged && hasStandby && view.Reports.Any(r => IsIdleDirector(r, good)) =>
                guarantees.NothingInterrupted(),
            Mistake.Visible or Mistake.OnStandby when !isStaged => guarantees.NothingUnannounced(),
            _ => [],
        });
        if (!isStaged)
            RollBack(good, typo);
        Require(AllServed(Client.For(_cluster, good).Where(client => served.Exists(was => was.Key == client.Key)), _cluster.Elapsed));
    }

    private static bool IsIdleDirector(NodeReport report, ClusterTopology topology) =>
        report.Groups.All(g => g.State.IsIdle()) && topology.Nodes.Any(n => n.Name == report.Node && n.Roles.Contains(NodeRole.Director));

    private void RollBack(ClusterTopology good, Edit typo)
    {
        var isStaged = _random.OneIn(2);
        var (_, guarantees) = Begin("roll back" + (isStaged ? ", staged" : ""), good, action: null);
        if (Make(good, isStaged) is { } harm)
            throw new InvariantException($"the rollback was rolled back: {harm}");
        if (typo.Mistake is Mistake.Appended or Mistake.DeadServers)
            Require(guarantees.NothingInterrupted());
    }

    private OperationRequest DrawAction()
    {
        var (node, group) = (_random.Pick(_portal.Topology.Nodes).Name, _random.Pick(_portal.Topology.Groups).Name);
        return _random.Below(7) switch
        {
            0 or 1 => new(_cluster[node].Standby ? OperationKind.Online : OperationKind.Standby, node),
            2 => new(OperationKind.Restart, Group: group),
            3 or 4 when _portal.Topology.VirtualServices is [{ RealServers: [_, ..] } service, ..]
                && _random.Pick(service.RealServers) is var server =>
                new(server.Drain ? OperationKind.Undrain : OperationKind.Drain, Service: service.Name,
                    RealServer: IpvsCompiler.ServerName(service, server)),
            _ => new(OperationKind.Move, Group: group, Target: _random.OneIn(5) ? null : node),
        };
    }

    /// <summary>An action has a plan too. When a standby or move is done, what it moves is served.</summary>
    private void Act(OperationRequest action)
    {
        if (_portal.Prepare(action) is not { } prepared)
            return;
        var (plan, guarantees) =
            Begin($"{action.Kind} {prepared.Subject}", prepared.Change?.Invoke(_portal.Topology) ?? _portal.Topology, action);
        var waits = action is { Kind: OperationKind.Standby } or { Kind: OperationKind.Move, Target: not null }
            && prepared.Obstacle is null;
        // The group of a deferred edit starts elsewhere if its owner gets the revision before the coordinator does.
        var mayMove = action.Kind == OperationKind.EndMaintenance
            && ClusterView.Of(_portal.Status()).Reports.Any(r => r.Groups.Any(group => group.DeferredEdit is not null));
        var error = _portal.Act(action, waits ? prepared : prepared with { WaitsFor = _ => null });
        var moved = plan.Where(i => i.Effect == ImpactEffect.Move && (i.From == action.Node || i.Group == action.Group)).ToList();
        if (waits && error is null)
            Require(_clients.Where(c => moved.Exists(i => i.Subject == c.Subject && i.To != c.Node)).Select(c => $"done, but {c}"));
        if (error is not null && moved.Count > 0 && plan.All(i => i.Effect != ImpactEffect.Stop)
            && _portal.Topology.Groups.All(g => g.Unmanaged != true))
            throw new InvariantException($"the action failed against its plan: {error}");
        Settle();
        Require(guarantees.NothingUnannounced().Concat(guarantees.PlanHappened(slackMs: 0, mayMove)));
    }

    /// <summary>An edit waits for the end of the maintenance, whose plan must then announce it.</summary>
    private void Maintain()
    {
        var node = _random.Pick(_portal.Topology.Nodes).Name;
        Act(new(OperationKind.Maintenance, node));
        Change(_edits.Valid(_portal.Topology));
        if (_portal.Topology.Nodes.Any(n => n.Name == node))
            Act(new(OperationKind.EndMaintenance, node));
    }

    /// <summary>A node loses power, perhaps in the middle of a rollout, and is away for the next change or returns at once.</summary>
    private void Fault()
    {
        var (topology, machine) = (_portal.Topology, _cluster[_random.Pick(_portal.Topology.Nodes).Name]);
        if (topology.Groups.Any(g => g.Unmanaged == true) || topology.Nodes.Count(n => n.Votes > 0) < 3)
            return;
        var edit = _edits.Valid(topology);
        var isDuring = _random.OneIn(2) && IsAccepted(edit.Draft) && edit.Draft.Nodes.SequenceEqual(topology.Nodes)
            && edit.Draft.Groups.All(g => g.Unmanaged != true);
        var (plan, _) =
            Begin($"{machine.Name} loses power" + (isDuring ? $" during: {edit.What}" : ""), isDuring ? edit.Draft : topology, null);
        var served = _clients.Where(client => !plan.Any(i => i.Subject == client.Subject && i.Effect == ImpactEffect.Stop)).ToList();
        var elsewhere = topology.Groups.Concat(edit.Draft.Groups).Any(g => g.Constraints.Count > 0) ? []
            : _clients.FindAll(client => client.Node != machine.Name);
        _cluster.Scheduler.After(TimeSpan.FromMilliseconds(isDuring ? _random.Below(15_000) : 0), machine.PowerOff);
        if (isDuring)
            _story.Add($"  {_portal.RollOut(edit.Draft) ?? "done"}");
        _cluster.Run(TimeSpan.FromSeconds(15));
        Settle();
        Require(new Guarantees(plan, elsewhere).NothingUnannounced());
        if (!isDuring && edit.Draft.Nodes.SequenceEqual(topology.Nodes) && edit.Draft.Groups.All(g => g.Unmanaged != true))
        {
            Change(edit);
            served = [];
        }

        _story.Add($"{machine.Name} boots");
        _portal.PowerOn(machine);
        _cluster.Run(TimeSpan.FromSeconds(5));
        Settle();
        Require(AllServed(served, _cluster.Elapsed));
    }

    private bool IsAccepted(ClusterTopology draft) => CanonicalJson.Write(draft) != CanonicalJson.Write(_portal.Topology)
        && Voters.LosesQuorum(_portal.Topology, draft, _portal.Status()) is null;

    private (IReadOnlyList<Impact> Plan, Guarantees Guarantees) Begin(string what, ClusterTopology draft, OperationRequest? action)
    {
        var (plan, caveats) = _portal.Plan(draft, action);
        // While an edit waits, clients still use what an earlier revision declared.
        var mayWait = _portal.Topology.Groups.Any(g => g.Unmanaged == true) || _portal.Topology.Nodes.Any(n => n.Maintenance);
        var earlier = _portal.Revisions.Where(_ => mayWait).Reverse().SelectMany(old => Client.For(_cluster, old))
            .Where(client => client.Kind != ImpactKind.Service);
        _clients = [.. Client.For(_cluster, _portal.Topology).Concat(earlier).DistinctBy(client => client.Key, StringComparer.Ordinal)
            .Where(client => client.Node is not null)];
        _story.Add($"{_cluster.Elapsed.TotalSeconds:0} s: {what}: {string.Join(' ', plan.Select(impact => impact.Message))}");
        _cluster.Trace.Write("operator", $"{_story[^1]}");
        var warned = _portal.Topology.Groups.Where(g => caveats.Any(c => c.StartsWith($"{g.Name} may restart", StringComparison.Ordinal)));
        return (plan, new(plan, _clients) { MayRestart = Client.For(_cluster, _portal.Topology with { Groups = [.. warned] }) });
    }

    /// <summary>Returns why it was rolled back; null if it was not.</summary>
    private string? Make(ClusterTopology draft, bool isStaged)
    {
        var harm = isStaged ? _portal.RollOut(draft) : null;
        if (!isStaged)
            _portal.Apply(draft);
        if (harm is not null)
            _story.Add($"  rolled back: {harm}");
        Settle();
        return harm;
    }

    private static IEnumerable<string> AllServed(IEnumerable<Client> clients, TimeSpan since) =>
        clients.Where(client => client.Node is null || client.LastGap > since.Ticks).Select(client => $"not served in the end: {client}");

    private void Settle()
    {
        var until = _cluster.Elapsed + TimeSpan.FromMinutes(2);
        _cluster.Run(Calm);
        while (_cluster.Elapsed < until && (_cluster.Scheduler.Now - _cluster.LastMove < Calm.Ticks || IsBusy()))
            _cluster.Run(TimeSpan.FromSeconds(1));
    }

    private bool IsBusy() => _cluster.Machines.Any(machine => machine.Healthy
        && machine.Agent!.Report().Groups.Any(group => group.State is GroupState.Starting or GroupState.Stopping));
}
