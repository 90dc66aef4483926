using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>
/// An unattended script without --allow, which applies a file from git, rolls back and acts. It is held to the rules of changes.md.
/// </summary>
internal sealed partial class ChangeRun
{
    /// <summary>The file in git, which knows of no work in progress. Null: the run is no script.</summary>
    private ClusterTopology? _file;

    private static bool AreSame(ClusterTopology one, ClusterTopology other) => CanonicalJson.Write(one) == CanonicalJson.Write(other);

    /// <summary>Whether each part that can have work in progress has it, by the part's name.</summary>
    private static Dictionary<string, bool> WorkIn(ClusterTopology topology)
    {
        IEnumerable<(string, bool)> work =
        [
            .. topology.Nodes.Select(node => ($"the maintenance of {node.Name}", node.Maintenance)),
            .. topology.Nodes.Select(node => ($"the time out of service of {node.Name}", node.OutOfService is not null)),
            .. topology.Groups.Select(group => ($"the stop of {group.Name}", group.Disabled)),
            .. ServiceServer.All(topology).Select(one => ($"the drain of {one.Name}", one.Server.Drain)),
        ];
        return work.ToDictionary(StringComparer.Ordinal);
    }

    private void RunScript()
    {
        Boot();
        _file = _portal.Topology;
        _portal.AnnouncesUnstartable = true;
        for (var step = 0; step < Steps; step++)
        {
            _good.Add(_portal.Topology);
            Action next = _random.Below(10) switch
            {
                < 2 => () => ApplyFile(_edits.Valid(_file!)),
                < 5 => () => ApplyFile(_edits.Typo(_file!)),
                5 => RollBackUnattended,
                6 => StopGroup,
                _ => ActUnattended,
            };
            next();
        }
    }

    private void ApplyFile(Edit edit)
    {
        var before = _portal.Topology;
        var draft = new AppliedFile(edit.Draft, SparseJson.Write(edit.Draft), Stamp: null).ApplyTo(before);
        if (!Submit($"apply a file: {edit.What}", draft, named: null))
            return;
        Require(EndedWork(before));
        if (edit.Mistake == Mistake.None)
            _file = edit.Draft;
    }

    private void RollBackUnattended()
    {
        var (before, number) = (_portal.Topology, _random.Below(_good.Count));
        var previous = _portal.Revisions[Math.Max(0, _portal.Revisions.Count - 2)];
        var draft = RollbackTarget.Of(_good[number], before, previous);
        // A rollback right after a drain or a stop can be meant for that.
        var followsWork = !WorkIn(previous).SequenceEqual(WorkIn(before));
        if (Submit($"roll back to before step {number + 1}", draft, named: null) && !followsWork)
            Require(EndedWork(before));
    }

    private void StopGroup()
    {
        var name = _random.Pick(_portal.Topology.Groups).Name;
        var groups = _portal.Topology.Groups.Select(group => group.Name == name ? group with { Disabled = true } : group);
        Submit($"stop {name}", _portal.Topology with { Groups = [.. groups] }, new NamedStop(ImpactKind.Group, name));
    }

    /// <returns>Whether the command has succeeded.</returns>
    private bool Submit(string what, ClusterTopology draft, NamedStop? named)
    {
        if (TopologyRules.Forbid(TopologyRules.Check(draft)) || !IsAccepted(draft))
            return false;
        var before = _portal.Topology;
        var (plan, _) = Begin(what, draft, action: null);
        var refusal = ChangeGuards.Refusal(before, draft, _portal.Status())
            ?? new Consent { NamedStop = named }.Refusal(_portal.Plan(draft, action: null));
        if (refusal is not null)
        {
            _story.Add("  refused");
            return false;
        }

        var unrestorable = Unrestorable();
        var goal = GoalOf(draft, plan, named);
        var command = Follow(new SimulatedOperator(_cluster, _portal, IsOnNode).Apply(draft));
        var hasSucceeded = command.Phase == RolloutPhase.Confirmed && IsReached(goal);
        if (hasSucceeded)
            Require(Unmet(before, named));
        Settle();
        var kept = _clients.Where(client => !plan.Any(impact => client.IsSubjectOf(impact) && named?.Covers(impact) == true));
        if (command.Phase != RolloutPhase.Irreversible)
            Require(AllServed(kept, _cluster.Elapsed, unrestorable));
        var isUndone = command.Phase is RolloutPhase.Recovered or RolloutPhase.NotRecovered;
        if (!AreSame(_portal.Topology, isUndone ? before : draft))
            throw new InvariantException($"the result is {command.Phase}, but another topology is in force");
        return hasSucceeded;
    }

    private ChangeGoal GoalOf(ClusterTopology draft, IReadOnlyList<Impact> impacts, NamedStop? named)
    {
        var plan = new TopologyPlan([], TopologyDiff.Compute(_portal.Topology, draft)) { Impacts = impacts };
        return new(ClusterView.Of(_portal.Status()), plan, _portal.Revisions.Count + 1)
        {
            Named = named is null ? null : new(named.Subject, Runs: false),
        };
    }

    /// <summary>The last wait of the command, which decides its exit code.</summary>
    private bool IsReached(ChangeGoal goal)
    {
        var began = _cluster.Elapsed;
        while (true)
        {
            var (missing, hasFailed) = goal.Next(ClusterView.Of(_portal.Status()), _cluster.Elapsed - began);
            if (missing is null)
                return true;
            if (hasFailed)
            {
                _story.Add($"  failed: {missing}");
                return false;
            }

            _cluster.Run(TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>What a change stops must have stopped, and what it adds to a group that serves must run.</summary>
    private IEnumerable<string> Unmet(ClusterTopology before, NamedStop? named)
    {
        if (named is not null)
        {
            return _clients.Where(client => client.Group == named.Subject && client.Node is not null)
                .Select(client => $"stopped, but {client}");
        }

        var serving = _clients.Select(client => client.Group).Except(TiedToUnmanaged(_portal.Topology.Groups), StringComparer.Ordinal);
        var added = ClientsOf(_portal.Topology).ExceptBy(ClientsOf(before).Select(old => old.Key), one => one.Key, StringComparer.Ordinal);
        return added.Where(client => client is { Node: null, Kind: not ImpactKind.Service })
            .Where(client => serving.Contains(client.Group, StringComparer.Ordinal)).Select(client => $"saved, but {client}");
    }

    private void ActUnattended()
    {
        var request = _random.Below(5) switch
        {
            0 => new(OperationKind.Maintenance, _random.Pick(_portal.Topology.Nodes).Name),
            < 3 => DrawPatch(),
            _ => DrawAction(),
        };
        if (_portal.Prepare(request) is not { Obstacle: null } plan)
            return;
        var before = _portal.Topology;
        var draft = (plan.WholeChange ?? plan.Change)?.Invoke(before) ?? before;
        var (impacts, _) = Begin($"{request.Kind} {plan.Subject}", draft, request);
        if (new Consent().Refusal(_portal.Plan(draft, request)) is not null)
        {
            _story.Add("  refused");
            return;
        }

        if (_random.OneIn(4))
            FailStarts();
        var (pins, unrestorable) = (Pins(), Unrestorable());
        var guarded = StopGuard.Guarded(_portal.Status(), allow: null, impacts);
        var command = Follow(new SimulatedOperator(_cluster, _portal, IsOnNode).Act(request, StopGuard.Around(plan, guarded)));
        Require(command.HasSucceeded ? Unmet(request) : Pins().Except(pins, StringComparer.Ordinal).Select(pin => $"failed, but {pin}"));
        Settle();
        Require(AllServed(_clients, _cluster.Elapsed, unrestorable));
        MendStarts();
    }

    private void MendStarts()
    {
        foreach (var program in _portal.Topology.Groups.SelectMany(group => group.Resources))
        {
            foreach (var machine in _cluster.Machines)
                _cluster.Troubles.FailStart(machine.Name, program.Name, fails: false);
        }
    }

    private SimulatedOperator Follow(SimulatedOperator command)
    {
        _operators.Clear();
        _operators.Add(command);
        RunOperators();
        _story.Add($"  {command.Result}");
        return command;
    }

    /// <summary>By what the simulated machines do, not by what they report.</summary>
    private IEnumerable<string> Unmet(OperationRequest request) => request switch
    {
        { Kind: OperationKind.Standby or OperationKind.OutOfService, Node: { } node } =>
            _clients.Where(client => client.IsOn(node)).Select(client => $"done, but {node} still serves {client}"),
        { Kind: OperationKind.Move, Target: { } target } =>
            _clients.Where(client => client.Group == request.Group && !client.IsOn(target)).Select(client => $"done, but {client}"),
        _ => [],
    };

    private List<string> Pins() =>
    [
        .. ClusterView.Of(_portal.Status()).Groups.Where(group => group.Plan?.PinnedTo is not null)
            .Select(group => $"{group.Name} is pinned to {group.Plan!.PinnedTo}"),
    ];

    /// <summary>A drain may end where the service would otherwise be left without a server.</summary>
    private IEnumerable<string> EndedWork(ClusterTopology before)
    {
        var now = WorkIn(_portal.Topology);
        var needed = _portal.Topology.VirtualServices.Where(service => NeedsDrainedServer(service, before))
            .SelectMany(service => WorkIn(new() { Name = "", VirtualServices = [service] }).Keys);
        return WorkIn(before).Where(work => work.Value && !now.GetValueOrDefault(work.Key, true)).Select(work => work.Key)
            .Except(needed, StringComparer.Ordinal).Select(work => $"a document that does not mention it has ended {work}");
    }

    private static bool NeedsDrainedServer(VirtualService service, ClusterTopology before)
    {
        var drained = ServiceServer.All(before).Where(one => one.Service.Name == service.Name && one.Server.Drain);
        return service.RealServers.All(server => server.Weight == 0 || drained.Any(one => one.Server.Address == server.Address));
    }
}
