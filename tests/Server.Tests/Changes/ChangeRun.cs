using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Simulation;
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
    private readonly ExemptionCounts _exemptions;
    private readonly List<string> _story = [];
    private readonly List<ClusterTopology> _good = [];
    private readonly List<string> _fenced = [];
    private List<Client> _clients = [];
    private IReadOnlyList<string> _caveats = [];

    private ChangeRun(ulong seed, Mutant mutant, TextWriter? log, bool isBasic, ExemptionCounts exemptions)
    {
        (_random, _exemptions) = (new(seed), exemptions);
        _edits = new(_random.Fork()) { UsesAllFields = !isBasic };
        var topology = isBasic ? _edits.Cluster(nodes: _random.OneIn(4) ? 5 : 3) : _edits.GrownCluster();
        _cluster = new(topology, seed, log, paths: 1);
        _cluster.Troubles.Behaviour = SimulatedHosts.BehaviourOf;
        _cluster.Troubles.MissingInterface = SimulatedHosts.MissingInterface;
        _cluster.Scheduler.AfterEach = () => _clients.ForEach(client => client.Ask());
        _portal = new(_cluster, topology, _random.Fork(), mutant)
        {
            Checks = isBasic ? null : new(_cluster, _random.Pick(["n1", "n2"]), _random.Pick(Enum.GetValues<StandingFault>())),
        };
        _cluster.Listener = Hear;
        _story.Add($"{topology.Nodes.Count} nodes, {_portal.Checks}");
    }

    /// <summary>The story up to the first broken guarantee; null if all held.</summary>
    /// <param name="isBasic">Only the basic edits, and no standing fault. A new field does not change the story of such a seed.</param>
    public static string? Failure(
        ulong seed, Mutant mutant, TextWriter? log = null, bool isBasic = false, ExemptionCounts? exemptions = null, bool onNode = false)
    {
        var run = new ChangeRun(seed, mutant, log, isBasic, exemptions ?? new()) { IsOnNode = onNode };
        return Failure(seed, run, run.Play, log);
    }

    /// <summary>The same for a run that only patches. Odd seeds have no portal.</summary>
    public static string? FailureOfPatch(ulong seed, TextWriter? log, ExemptionCounts exemptions)
    {
        var run = new ChangeRun(seed, Mutant.None, log, isBasic: false, exemptions) { IsOnNode = seed % 2 == 1 };
        return Failure(seed, run, (Action)run.Boot + run.Patch, log);
    }

    /// <summary>The same for an unattended script. Odd seeds have no portal.</summary>
    public static string? FailureOfScript(ulong seed, TextWriter? log, ExemptionCounts exemptions)
    {
        var run = new ChangeRun(seed, Mutant.None, log, isBasic: false, exemptions) { IsOnNode = seed % 2 == 1 };
        return Failure(seed, run, run.RunScript, log);
    }

    private static string? Failure(ulong seed, ChangeRun run, Action play, TextWriter? log)
    {
        try
        {
            play();
            return null;
        }
        catch (Exception broken)
        {
            foreach (var (index, revision) in run._portal.Revisions.Index())
                log?.WriteLine($"revision {index + 1}: {CanonicalJson.Write(revision)}");
            foreach (var plan in run._cluster.Machines.Where(m => m.Healthy).SelectMany(m => m.Agent!.Report().Placement))
                log?.WriteLine($"plan of {plan.Group}: {plan.Target}, {PlacementWords.WaitReason(plan)}");
            return $"seed {seed}: {(broken is InvariantException ? broken.Message : broken)}\n    {string.Join("\n    ", run._story)}";
        }
    }

    private static void Require(IEnumerable<string> differences)
    {
        if (string.Join("; ", differences) is { Length: > 0 } found)
            throw new InvariantException(found);
    }

    private List<Client> ClientsOf(ClusterTopology topology) => Client.For(_cluster, topology, _portal.Checks);

    /// <summary>Of the events, a plan reads those that tell whether an absent node is off. A script also waits for restarts.</summary>
    private void Hear(string node, EmitEvent said)
    {
        _portal.HasNews = true;
        if (said.Kind == EventKind.NodeFenced && !IsFencedAgain(said.Data["target"]))
            _fenced.Add(said.Data["target"]);
        if (said.Kind is EventKind.NodeFenced or EventKind.NodeUp || (_file is not null && said.Kind == EventKind.GroupStarted))
            _portal.Record(node, said);
    }

    private void Boot()
    {
        _cluster.PowerOnAll();
        foreach (var machine in _cluster.Machines)
            _portal.Checks?.Follow(machine, machine.Topology);
        Settle();
    }

    private void Play()
    {
        Boot();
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

        if (!IsOnNode)
            Overlap();
        if (_edits.UsesAllFields)
            Patch();
    }

    /// <summary>
    /// The plan is what happens, staged or not. A rollout may refuse only what leaves something unserved that it declares.
    /// </summary>
    private void Change(Edit edit)
    {
        if (!IsAccepted(edit.Draft))
            return;
        var (isStaged, before) = (_random.OneIn(2) && !IsOnNode, _portal.Topology);
        var (plan, guarantees) = Begin(edit.What + (isStaged ? ", staged" : ""), edit.Draft, action: null);
        var (harm, began) = (Make(edit.Draft, isStaged), _cluster.Elapsed);
        _fenced.RemoveAll(node => harm is not null
            && _exemptions.Excuses(Exemption.FencedInRollback, Warns($"{node} would be fenced in a rollback")));
        Require(guarantees.NothingUnannounced());
        if (harm is null)
        {
            var changesMembers = before.Timing != edit.Draft.Timing || !before.Nodes.SequenceEqual(edit.Draft.Nodes);
            Require(guarantees.PlanHappened(changesMembers ? 2 * Math.Max(before.Timing.DeadtimeMs, edit.Draft.Timing.DeadtimeMs) : 0));
            return;
        }

        Require(AllServed(_clients, began, Unrestorable()));
        var unfit = Unfit();
        Begin("the same at once", edit.Draft, action: null);
        Make(edit.Draft, isStaged: false);
        if (ClientsOf(edit.Draft).TrueForAll(client => client is { Node: not null, UsesFallback: false })
            && !_exemptions.Excuses(Exemption.LostStandby, Unfit().Except(unfit).Any(lost => Names(harm, lost.Group))))
            throw new InvariantException($"rolled back ({harm}), although a plain apply serves everything and loses no standby");
    }

    /// <summary>A rollout does not keep a mistake, and a rollback ends it without interrupting more than its own plan says.</summary>
    private void Mistype(Edit typo)
    {
        var (isStaged, good, view) = (!_random.OneIn(3) && !IsOnNode, _portal.Topology, ClusterView.Of(_portal.Status()));
        if (typo.Group is null || view.OwnerOf(typo.Group) is not { } owner || view.ReportOf(owner)!.Membership.Maintenance
            || (typo.Mistake == Mistake.DeadServers && !view.Services.Any(s => s.Declared.Group == typo.Group))
            || _exemptions.Excuses(Exemption.TroubledGroup, HasCriticalProblem(view, typo.Group)))
            return;
        var hasStandby =
            view.Reports.Any(r => r.Node != owner && good.Nodes.Any(n => n.Name == r.Node && n.Roles.Contains(NodeRole.Director)));
        var (_, guarantees) = Begin(typo.What + (isStaged ? ", staged" : ""), typo.Draft, action: null);
        var (served, unrestorable) = (_clients, Unrestorable());
        if (isStaged && Make(typo.Draft, isStaged) is null)
            throw new InvariantException("the rollout kept the mistake");
        if (!isStaged)
        {
            Apply(typo.Draft);
            _cluster.Run(TimeSpan.FromSeconds(_random.Pick([2, 15, 45])));
        }

        Require(typo.Mistake switch
        {
            Mistake.Appended or Mistake.CostsFailover => guarantees.NothingInterrupted(),
            Mistake.OnStandby when isStaged && hasStandby && view.Reports.Any(r => r.Node != owner && IsFit(r, good, typo.Group)) =>
                guarantees.NothingInterrupted(),
            Mistake.DeadServers when isStaged && hasStandby && view.Reports.Any(r => IsIdleDirector(r, good)) =>
                guarantees.NothingInterrupted(),
            Mistake.Visible or Mistake.OnStandby when !isStaged => guarantees.NothingUnannounced(),
            _ => [],
        });
        if (!isStaged)
            RollBack(good, typo);
        Require(AllServed(ClientsOf(good).Where(client => served.Exists(was => was.Key == client.Key)), _cluster.Elapsed, unrestorable));
    }

    private static bool IsFit(NodeReport report, ClusterTopology topology, string group) =>
        Planner.IsCandidate(topology, topology.Groups.First(g => g.Name == group), report.Node) && !report.Runs(group)
        && !report.Conditions.Any(condition => condition.Group == group && condition.RulesOut);

    private bool IsIdleDirector(NodeReport report, ClusterTopology topology) => _portal.Checks?.ReachesServers(report.Node) != false
        && report.Groups.All(g => g.State.IsIdle())
            && topology.Nodes.Any(n => n.Name == report.Node && n.Roles.Contains(NodeRole.Director));

    private void RollBack(ClusterTopology good, Edit typo)
    {
        var isStaged = _random.OneIn(2) && !IsOnNode;
        var (_, guarantees) = Begin("roll back" + (isStaged ? ", staged" : ""), good, action: null);
        if (Make(good, isStaged) is { } harm)
            throw new InvariantException($"the rollback was rolled back: {harm}");
        if (typo.Mistake is Mistake.Appended or Mistake.DeadServers or Mistake.CostsFailover)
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
            _ => _random.OneIn(5) ? new(OperationKind.Release, Group: group) : new(OperationKind.Move, Group: group, Target: node),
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
        var error = _portal.Act(waits ? prepared : prepared with { WaitsFor = _ => null, Unmet = _ => null });
        var moved = plan.Where(i => i.Effect == ImpactEffect.Move && (i.From == action.Node || i.Group == action.Group)).ToList();
        if (waits && error is null)
            Require(_clients.Where(c => moved.Exists(i => i.Subject == c.Subject && !c.IsOn(i.To))).Select(c => $"done, but {c}"));
        if (error is not null && moved.Count > 0 && plan.All(i => i.Effect != ImpactEffect.Stop)
            && !_exemptions.Excuses(Exemption.Unmanaged, WaitsForUnmanaged(action)))
            throw new InvariantException($"the action failed against its plan: {error}");
        Settle();
        Require(guarantees.NothingUnannounced().Concat(guarantees.PlanHappened(slackMs: 0)));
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
        if (!DrawsLossIn(topology) || !BearsLoss(topology, machine))
            return;
        var edit = _edits.Valid(topology);
        var isDuring = _random.OneIn(2) && IsAccepted(edit.Draft) && edit.Draft.Nodes.SequenceEqual(topology.Nodes)
            && DrawsLossIn(edit.Draft) && BearsLoss(edit.Draft, machine);
        var (plan, _) =
            Begin($"{machine.Name} loses power" + (isDuring ? $" during: {edit.What}" : ""), isDuring ? edit.Draft : topology, null);
        var served = _clients.Where(client => !plan.Any(i => i.Subject == client.Subject && i.Effect == ImpactEffect.Stop)).ToList();
        List<Group> groups = [.. topology.Groups, .. isDuring ? edit.Draft.Groups : []];
        var elsewhere = Bystanders.Of(_clients, groups,
            _clients.Where(client => !_cluster.Machines.Any(other => other != machine && client.IsOn(other.Name))).Select(c => c.Group)
                .Concat(topology.Groups.Select(g => g.Name)
                    .Where(g => ClusterView.Of(_portal.Status()).Group(g)!.Owners.SequenceEqual([machine.Name]))));
        _cluster.Scheduler.After(TimeSpan.FromMilliseconds(isDuring ? _random.Below(15_000) : 0), machine.PowerOff);
        if (isDuring)
            _story.Add($"  {_portal.RollOut(edit.Draft) ?? "done"}");
        _cluster.Run(TimeSpan.FromSeconds(15));
        Settle();
        Require(new Guarantees(plan, elsewhere) { Fenced = _fenced.FindAll(node => node != machine.Name) }.NothingUnannounced());
        if (!isDuring && edit.Draft.Nodes.SequenceEqual(topology.Nodes) && DrawsLossIn(edit.Draft))
        {
            Change(edit);
            served = [];
        }

        _story.Add($"{machine.Name} boots");
        _portal.PowerOn(machine);
        _cluster.Run(TimeSpan.FromSeconds(5));
        Settle();
        var held = TiedToUnmanaged(groups);
        served.RemoveAll(client => client.Node is null && _exemptions.Excuses(Exemption.Unmanaged, held.Contains(client.Group)));
        Require(AllServed(served, _cluster.Elapsed, unrestorable: []));
    }

    /// <summary>Basic runs have no power loss beside an unmanaged group, so that the pinned seeds keep their stories.</summary>
    private bool DrawsLossIn(ClusterTopology topology) => _edits.UsesAllFields || topology.Groups.All(g => g.Unmanaged != true);

    private bool IsAccepted(ClusterTopology draft) => CanonicalJson.Write(draft) != CanonicalJson.Write(_portal.Topology)
        && ChangeGuards.LosesQuorum(_portal.Topology, draft, _portal.Status()) is null
        && !_exemptions.Excuses(Exemption.HiddenFault, _portal.Checks?.WouldHideFault(draft) == true);

    private (IReadOnlyList<Impact> Plan, Guarantees Guarantees) Begin(string what, ClusterTopology draft, OperationRequest? action)
    {
        (var plan, _caveats) = _portal.Plan(draft, action);
        if (IsOnNode)
            PlanOnNode(draft, action);
        // While an edit waits, clients still use what an earlier revision declared.
        var mayWait = _portal.Topology.Groups.Any(g => g.Unmanaged == true) || _portal.Topology.Nodes.Any(n => n.Maintenance);
        var earlier = _portal.Revisions.Where(_ => mayWait).Reverse().SelectMany(ClientsOf)
            .Where(client => client.Kind != ImpactKind.Service);
        _clients = [.. ClientsOf(_portal.Topology).Concat(earlier).DistinctBy(client => client.Key, StringComparer.Ordinal)
            .Where(client => client.Node is not null)];
        _story.Add($"{_cluster.Elapsed.TotalSeconds:0} s: {what}: {string.Join(' ', plan.Select(impact => impact.Message))}");
        _cluster.Trace.Write("operator", $"{_story[^1]}");
        var warned = _portal.Topology.Groups.Where(g => Warns($"{g.Name} may restart"));
        _fenced.Clear();
        var mayRestart = ClientsOf(_portal.Topology with { Groups = [.. warned] });
        return (plan, new(plan, _clients) { Fenced = _fenced, MayRestart = mayRestart, Exemptions = _exemptions });
    }

    /// <summary>Returns why it was rolled back; null if it was not.</summary>
    private string? Make(ClusterTopology draft, bool isStaged)
    {
        var harm = isStaged ? _portal.RollOut(draft) : null;
        if (!isStaged)
            Apply(draft);
        if (harm is not null)
            _story.Add($"  rolled back: {harm}");
        Settle();
        return harm;
    }

    private IEnumerable<string> AllServed(IEnumerable<Client> clients, TimeSpan since, List<string> unrestorable) =>
        clients.Where(client => client.Node is null || client.LastGap > since.Ticks)
            .Where(client => !_exemptions.Excuses(Exemption.StaysStopped, unrestorable.Contains(client.Group)))
            .Where(client => !_exemptions.Excuses(Exemption.FaultyDirector, client.IsOnFaultyDirector()))
            .Select(client => $"not served in the end: {client}");

    private void Settle()
    {
        var until = _cluster.Elapsed + TimeSpan.FromMinutes(2);
        _cluster.Run(Calm);
        while (_cluster.Elapsed < until && (_cluster.Scheduler.Now - _cluster.LastMove < Calm.Ticks || IsBusy()))
            _cluster.Run(TimeSpan.FromSeconds(1));
    }

    private bool IsBusy() => _cluster.Machines.Any(machine => machine.Healthy && machine.Agent!.Report() is var report
        && (report.Groups.Any(group => group.State is GroupState.Starting or GroupState.Stopping)
            || report.Placement.Any(plan => plan.WaitRemainingMs > 0)));
}
