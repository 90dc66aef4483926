using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>
/// A run's step with out-of-service, a drain or a broken edit, which meets a fault or a second operator. Its invariant is that service
/// returns if its former owner can serve. Whether it can is tried by hand afterwards.
/// </summary>
internal sealed partial class ChangeRun
{
    private readonly List<SimulatedOperator> _operators = [];

    /// <summary>When the step's fault began. No action can know of it at once.</summary>
    private TimeSpan? _faultAt;

    private TimeSpan NoticedWithin => TimeSpan.FromMilliseconds(_portal.Topology.Timing.DeadtimeMs + 1_500);

    private void Patch()
    {
        ServeOnDirectors();
        Watch();
        _operators.Clear();
        _faultAt = null;
        var before = _portal.Topology;
        if (IsOnNode && _random.OneIn(4))
            BreakStart();
        else
            Operate(DrawPatch());
        _random.Pick<Action>([() => { }, FailStarts, LosePower, LosePower, LoseServer, OperateBeside, OperateBeside])();
        RunOperators();
        Settle();
        RequireService(before);
    }

    /// <summary>Only a node that is a real server too has a drain before its standby.</summary>
    private void ServeOnDirectors()
    {
        var topology = _portal.Topology;
        if (_random.OneIn(2) || topology.VirtualServices is not [{ RealServers.Count: > 1 } service, ..])
            return;
        var named = service.RealServers.Select((server, i) => i < 2 ? server with { Name = $"n{i + 1}" } : server);
        _portal.Apply(topology with { VirtualServices = [service with { RealServers = [.. named] }, .. topology.VirtualServices.Skip(1)] });
        Settle();
    }

    private OperationRequest DrawPatch()
    {
        var servers = ServiceServer.All(_portal.Topology).ToList();
        if (servers.Count > 0 && _random.OneIn(4) && _random.Pick(servers) is var one)
            return new(OperationKind.Drain, Service: one.Service.Name, RealServer: one.Endpoint);
        var owners = _clients.Select(client => client.Node).OfType<string>();
        return new(OperationKind.OutOfService, _random.Pick([.. owners, .. _portal.Topology.Nodes.Select(node => node.Name)]));
    }

    /// <summary>As without --allow, so no stop is announced.</summary>
    private void Operate(OperationRequest request)
    {
        if (_portal.Prepare(request) is not { Obstacle: null } plan)
            return;
        var outlook = _portal.Plan(plan.WholeChange!(_portal.Topology), request);
        var refusal = new Consent().Refusal(outlook);
        Tell($"{request.Kind} {plan.Subject}: {refusal?.Message ?? "begins"}");
        if (refusal is not null)
            return;
        if (request.Kind != OperationKind.InService)
            _portal.Checks!.KeepConnections(TimeSpan.FromSeconds(_random.Pick([0, 2, 12])));
        _operators.Add(new SimulatedOperator(_cluster, _portal, IsOnNode).Act(request, plan));
    }

    private void BreakStart()
    {
        var topology = _portal.Topology;
        var view = ClusterView.Of(_portal.Status());
        var running = view.Groups.Where(group => group is { IsWanted: true, Owners: [_], Declared.OnEveryMember: false })
            .Where(group => view.ReportOf(group.Owners[0])?.Membership.Maintenance == false);
        var programs = running.SelectMany(group => group.Enabled.Resources).OfType<OcfResource>().ToList();
        if (programs.Count == 0)
            return;
        var program = _random.Pick(programs);
        var broken = program.With("fault", "fails");
        var groups = topology.Groups.Select(g => g with { Resources = [.. g.Resources.Select(r => r.Name == program.Name ? broken : r)] });
        var draft = topology with { Groups = [.. groups] };
        if (new Consent().Refusal(_portal.Plan(draft, action: null)) is not null)
            return;
        Tell($"break {program.Name}");
        _operators.Add(new SimulatedOperator(_cluster, _portal, isOnNode: true).Apply(draft));
    }

    private void FailStarts()
    {
        var programs = _portal.Topology.Groups.SelectMany(group => group.Resources).Where(resource => !resource.EndsWithLease);
        foreach (var program in programs.Where(program => _clients.Exists(client => client.Subject == program.Name)))
        {
            var idle = _cluster.Machines.Where(machine => !_clients.Exists(c => c.Subject == program.Name && c.IsOn(machine.Name)));
            foreach (var machine in idle)
                _cluster.Troubles.FailStart(machine.Name, program.Name, fails: true);
        }

        _faultAt = _cluster.Elapsed - NoticedWithin;
        Tell("no program starts on a standby");
    }

    private void LosePower()
    {
        var machine = _cluster[_random.Pick(_portal.Topology.Nodes).Name];
        if (BearsLoss(_portal.Topology, machine))
            CauseSoon($"{machine.Name} loses power", machine.PowerOff);
    }

    private void LoseServer()
    {
        var servers = ServiceServer.All(_portal.Topology).Where(one => !one.Server.Drain).ToList();
        if (servers.Count > 0 && _random.Pick(servers) is var lost)
            CauseSoon($"{lost.Name} dies", () => _portal.Checks!.Kill(lost.Server.Address));
    }

    private void CauseSoon(string fault, Action cause)
    {
        RunOperators(until: _cluster.Elapsed + TimeSpan.FromMilliseconds(_random.Pick([0, 100, 600, 2_500])));
        Tell(fault);
        cause();
        _faultAt = _cluster.Elapsed;
    }

    private void OperateBeside()
    {
        RunOperators(until: _cluster.Elapsed + TimeSpan.FromMilliseconds(_random.Pick([200, 600, 2_500, 20_000])));
        var taken = _portal.Topology.Nodes.FirstOrDefault(node => node.OutOfService is not null);
        if (_random.OneIn(4))
        {
            Tell("describe");
            _portal.Apply(_portal.Topology with { Description = $"shop {_portal.Revisions.Count}" });
        }
        else
        {
            Operate(taken is not null && _random.OneIn(4) ? new(OperationKind.InService, taken.Name) : DrawPatch());
        }

        if (_random.OneIn(3))
            FailStarts();
    }

    private void RunOperators(TimeSpan? until = null)
    {
        while (until is null ? _operators.Exists(one => !one.HasEnded) : _cluster.Elapsed < until)
        {
            _cluster.Run(TimeSpan.FromMilliseconds(100));
            _operators.ForEach(one => one.Wake());
        }
    }

    private void RequireService(ClusterTopology before)
    {
        _operators.ForEach(one => _story.Add($"  {one.Result}"));
        var lost = _clients.FindAll(client => client.Node is null);
        // What fails after an action has ended is not that action's loss.
        var hasEndedBefore = _operators.Exists(one => one.HasSucceeded && one.EndedAt < _faultAt + NoticedWithin);
        if (lost.Count == 0)
        {
            RequireSwitchOff();
        }
        else if (!hasEndedBefore)
        {
            Tell("undo by hand");
            _portal.Apply(before);
            Settle();
            Require(lost.Where(client => client.Node is not null).Select(client => $"only an operator has returned {client}"));
        }
    }

    /// <summary>All nodes of which the commands have said so can be switched off together.</summary>
    private void RequireSwitchOff()
    {
        var promised = _operators.Where(one => one is { HasSucceeded: true, Request.Kind: OperationKind.OutOfService })
            .Select(one => one.Request!.Node!).Where(node => ServiceEdits.RecordOf(_portal.Topology, node) is not null).ToList();
        if (promised.Count == 0 || _faultAt is not null || !promised.TrueForAll(node => BearsLoss(_portal.Topology, _cluster[node])))
            return;
        Tell($"switch off {string.Join(", ", promised)}");
        promised.ForEach(node => _cluster[node].PowerOff());
        _cluster.Run(TimeSpan.FromSeconds(15));
        Require(_clients.Where(client => client.Node is null).Select(client => $"switched off as promised, but {client}"));
    }

    private void Tell(string what)
    {
        _story.Add($"{_cluster.Elapsed.TotalSeconds:0.00} s: {what}");
        _cluster.Trace.Write("operator", $"{_story[^1]}");
    }
}
