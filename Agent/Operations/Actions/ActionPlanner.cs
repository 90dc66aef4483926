using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Makes of a request what is to be done, from how the cluster stands. Changes nothing.</summary>
internal sealed class ActionPlanner(OperationRequest request, ClusterStatus status)
{
    private static readonly TimeSpan FencingBegins = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ChecksTake = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ConnectionsEnd = TimeSpan.FromHours(24);

    private readonly ClusterView _view = ClusterView.Of(status);

    /// <value>From the start of an action that another portal has begun.</value>
    public Reserves? Reserves { get; init; }

    /// <value>The groups that such an action has taken off its node.</value>
    public IReadOnlyList<string> Leaving { get; init; } = [];

    /// <value>The action has begun already, so an obstacle no longer refuses it but has to end it.</value>
    public bool HasBegun { get; init; }

    /// <value>The node whose own command this is. It takes a move, which its heartbeats carry to the coordinator.</value>
    public string? LocalNode { get; init; }

    public static string? CoordinatorOf(ClusterView view) =>
        view.Reports.FirstOrDefault(r => r.Membership is { ViewInstalled: true, Quorate: true } m && m.Coordinator == r.Node)?.Node;

    public static IEnumerable<string> BusyOn(ClusterView view, string node) =>
        view.ReportOf(node)?.Groups.Where(g => !g.State.IsIdle()).Select(g => g.Group) ?? [];

    /// <summary>Null: every connected node runs the newest revision.</summary>
    public static Sentence? Unapplied(ClusterStatus now) => now.Nodes
        .Where(node => node.Connected && node.Report?.RevisionNumber < now.Cluster.Revision)
        .Select(node => (Sentence)$"{node.Name} has not applied the revision yet").FirstOrDefault();

    /// <summary>What a standby leaves on a node. Null: it gets no connections as a real server.</summary>
    public static Sentence? RemainingTraffic(ClusterTopology topology, string node)
    {
        var services = ServiceServer.On(topology, node).Where(one => ServerHealth.Candidates(one.Service).Contains(one.Server))
            .Select(one => one.Service.Name).Distinct(StringComparer.Ordinal).ToList();
        if (services.Count == 0)
            return null;
        return $"In standby, {node} still gets connections as a real server of {NameList.Of(services)}. "
            + $"Before a reboot, use out-of-service.";
    }

    public static PortalError UnknownService(ClusterTopology topology, string name) =>
        Invalid("/service", "unknown-service", $"There is no virtual service \"{name}\". The cluster has: {ServicesIn(topology)}.").Error!;

    private static string ServicesIn(ClusterTopology topology) => NameList.Of(topology.VirtualServices.Select(service => service.Name));

    public Answer<ActionPlan> Plan()
    {
        if (_view.IsObserved && ObservedActions.NeedsTakeOver(request.Kind))
            return Answers.Not<ActionPlan>(Codes.Conflict, ObservedActions.NoEffect);
        return status.Nodes.Any(node => node.Enrolled || node.Report is not null) ? PlanOfKind() : PlanOfKind().As(OnlySaved);
    }

    private static ActionPlan OnlySaved(ActionPlan plan) => plan.WholeChange is null ? plan : new(plan.Subject)
    {
        Why = plan.Why,
        Change = plan.WholeChange,
        Findings = _ => [$"No agent is enrolled yet, so the change is only saved."],
    };

    private Answer<ActionPlan> PlanOfKind() => request.Kind switch
    {
        OperationKind.OutOfService or OperationKind.InService when NamedMachine.Plan(request, _view, Reserves) is { } answer => answer,
        OperationKind.OutOfService => ForNode(node => new OutOfServicePlanner(_view, node, Reserves, Leaving).Plan()),
        OperationKind.InService => ForNode(node => new InServicePlanner(_view, node).Plan()),
        _ when !HasBegun && MaintenanceRefusal.Of(request, _view) is { } refusal => Answers.Not<ActionPlan>(Codes.Conflict, refusal),
        OperationKind.Standby => ForNode(Standby),
        OperationKind.Online when HeldByObserver() is { } holder => Answers.Not<ActionPlan>(Codes.Conflict,
            $"{holder} still observes and runs groups that this node would start again. Use take-over, or bring {holder} online first."),
        OperationKind.Online => ForNode(Online),
        OperationKind.Maintenance => ForNode(Maintenance(isOn: true)),
        OperationKind.EndMaintenance => ForNode(Maintenance(isOn: false)),
        OperationKind.Move or OperationKind.Release => ForGroup(Move),
        OperationKind.Restart => ForGroup(Restart),
        OperationKind.Cleanup when request.Group is { } group && IsLeftOver(group) => Cleanup(group),
        OperationKind.Cleanup => ForGroup(Cleanup),
        OperationKind.Drain => ForServer(Drain),
        OperationKind.Undrain => ForServer((service, server) => new UndrainPlanner(service, server).Plan()),
        OperationKind.Fence => ForTarget(Fence),
        OperationKind.ConfirmFenced when (request.Target ?? request.Node) is { } removed && AwaitsRemoved(removed) =>
            ConfirmFenced(removed),
        OperationKind.ConfirmFenced => ForTarget(ConfirmFenced),
        OperationKind.RunCheck => ForService(RunCheck),
        OperationKind.SelfTest => ForService(SelfTest),
        _ => Invalid("/kind", "unknown-kind", $"\"{request.Kind}\" is not a valid action."),
    };

    private Answer<ActionPlan> ForNode(Func<string, ActionPlan> plan) =>
        request.Node is not { } node ? Missing("/node", $"Specify a node.") : NoNode("/node", node) ?? Answers.Ok(plan(node));

    private Answer<ActionPlan> ForTarget(Func<string, Answer<ActionPlan>> plan) =>
        (request.Target ?? request.Node) is not { } target ? Missing("/target", $"Specify a node.") : NoNode("/target", target) ?? plan(target);

    private Answer<ActionPlan> ForGroup(Func<string, Answer<ActionPlan>> plan) =>
        request.Group is not { } group ? Missing("/group", $"Specify a group.")
        : status.Topology.Groups.All(g => g.Name != group) ? Invalid("/group", "unknown-group",
            $"There is no group \"{group}\". The cluster has: {NameList.Of(status.Topology.Groups.Select(g => g.Name))}.")
        : plan(group);

    private Answer<ActionPlan> ForService(Func<VirtualService, Answer<ActionPlan>> plan) =>
        request.Service is not { } name ? Missing("/service",
            $"Specify a virtual service. The cluster has: {ServicesIn(status.Topology)}.")
        : status.Topology.VirtualServices.FirstOrDefault(s => s.Name == name) is not { } service
            ? new(null, UnknownService(status.Topology, name))
        : request.RealServer is { } server && service.RealServers.All(r => IpvsCompiler.ServerName(service, r) != server)
            ? Invalid("/realServer", "unknown-server",
                $"\"{server}\" does not identify a real server of {name}. "
                + $"It has: {NameList.Of(ServerNames.Of(service, status.Topology))}.")
        : plan(service);

    private ActionPlan Standby(string node)
    {
        List<string> groups = [.. BusyOn(_view, node)];
        var relocation = new Relocation(_view, groups) { Leaving = node };
        return new ActionPlan(node) { Nodes = [node], Command = new(default, request.Kind) }.Following(relocation) with
        {
            WaitsFor = now => Unconfirmed(now, node, isStandby: true)
                ?? BusyOn(ClusterView.Of(now), node).Select(group => (Sentence)$"{group} still runs on {node}").FirstOrDefault()
                ?? relocation.WaitsFor(now),
            Failure = now => relocation.Failure(now) ?? relocation.BlockedStop(now)
                ?? (relocation.WaitsFor(now) is null ? LeftBehind(ClusterView.Of(now), node) : null),
            UndoOfStop = now => ServiceReturn.OfStandby(ClusterView.Of(now), node, [.. groups.Union(Leaving, StringComparer.Ordinal)]),
            Withdrawal = Withdrawals.OfStandby(status, node, isStandby: true),
            Note = RemainingTraffic(status.Topology, node),
            Findings = now => relocation.Findings(now).Append(RemainingTraffic(now.Topology, node)).OfType<Sentence>(),
        };
    }

    /// <summary>Nothing will move an unmanaged group, and whoever waits for the standby may be about to reboot its node.</summary>
    private static Sentence? LeftBehind(ClusterView view, string node) =>
        BusyOn(view, node).FirstOrDefault(group => view.Group(group)?.Declared.Unmanaged == true) is { } unmanaged
            ? (Sentence)$"{unmanaged} is unmanaged, so it still runs on {node}."
            : null;

    private ActionPlan Online(string node) => new(node)
    {
        Nodes = [node],
        Command = new(default, request.Kind),
        WaitsFor = now => Unconfirmed(now, node, isStandby: false),
        Withdrawal = Withdrawals.OfStandby(status, node, isStandby: false),
        Unmet = now => LastingStandby(now.Topology.Nodes.FirstOrDefault(one => one.Name == node)),
    };

    private static Sentence? LastingStandby(Node? node) => node switch
    {
        { OutOfService: not null } => (Sentence)$"{node.Name} is still out of service. To return it, use in-service.",
        { Standby: true } => $"{node.Name} stays in standby, because the topology says so. Set its standby to false there.",
        _ => null,
    };

    private static Sentence? Unconfirmed(ClusterStatus now, string node, bool isStandby) =>
        ClusterView.Of(now).ReportOf(node) is not { } report ? (Sentence)$"{node} is not reporting"
        : report.Membership.Standby != isStandby ? (Sentence)$"{node} has not confirmed it yet"
        : null;

    private static Func<string, ActionPlan> Maintenance(bool isOn) => node => new(node)
    {
        Why = isOn ? (Sentence)$"maintenance of {node}" : $"end of the maintenance of {node}",
        Change = topology => topology with { Nodes = [.. topology.Nodes.Select(n => n.Name == node ? n with { Maintenance = isOn } : n)] },
        WaitsFor = now => Unapplied(now) ?? Unheard(ClusterView.Of(now), node),
        Withdrawal = now => Withdrawals.OfMaintenance(now, node, isOn),
    };

    /// <summary>A node that only its peers hear may still act on its former revision.</summary>
    public static Sentence? Unheard(ClusterView view, string node) =>
        !view.IsReporting(node) && view.IsSeenByPeers(node) ? (Sentence)$"{node} is not reporting" : null;

    private Answer<ActionPlan> Move(string group)
    {
        if (request.Target is { } target && NoNode("/target", target) is { } unknown)
            return unknown;
        if ((Coordinator() ?? LocalNode) is not { } taker)
            return NoCoordinator();
        var moved = _view.Group(group)!;
        if (request.Target is null)
            return Answers.Ok(MovePlanner.Release(_view, moved, taker) with { Unmet = _ => Unmoved(moved) });
        return !HasBegun && MovePlanner.Refusal(_view, moved, request.Target) is { } refusal
            ? Answers.Not<ActionPlan>(Codes.Conflict, refusal)
            : Answers.Ok(MovePlanner.Move(_view, moved, request.Target, taker));
    }

    private Sentence? Unmoved(GroupView group) => request.Kind == OperationKind.Move && group.PinnedTo is null
        ? (Sentence)$"Nothing has moved. Without a node, move only releases a pin, and {group.Name} has none. Name a node."
        : null;

    private Answer<ActionPlan> Restart(string group)
    {
        var runners = _view.Group(group)!.Owners;
        var (before, relocation) = (NewestEvent(), new Relocation(_view, [group]));
        var isPassedOn = _view.Groups.Any(other => other.Declared.Constraints.Any(c => c.Restart == true && c.Group == group));
        return runners.Count == 0 ? Answers.Not<ActionPlan>(Codes.Conflict, $"{group} runs nowhere.") : Answers.Ok(new ActionPlan(group)
        {
            Nodes = runners,
            Command = new(default, request.Kind, group),
            WaitsFor = now => now.RecentEvents.Any(e => e.Id > before && e.Kind == EventKind.GroupStarted
                && e.Data.GetValueOrDefault("group") == group)
                ? isPassedOn ? relocation.WaitsFor(now) : null
                : (Sentence)$"{group} has not started again yet",
            Failure = relocation.Failure,
            Withdrawal = now => Withdrawals.OfRunningGroup(status, now, group),
            ThroughWithin = relocation.Within,
            IsUnderWay = relocation.IsUnderWay,
        });
    }

    /// <summary>A node keeps a removed group until its stop has worked.</summary>
    private bool IsLeftOver(string group) => _view.Reports.Any(report => report.Groups.Any(one => one.Group == group));

    private Answer<ActionPlan> Cleanup(string group)
    {
        if (request.Node is { } node && NoNode("/node", node) is { } unknown)
            return unknown;
        return Answers.Ok(new CleanupPlanner(status, group).Plan(request.Node));
    }

    private Answer<ActionPlan> ForServer(Func<string, string, ActionPlan> plan) => request.RealServer is not { } server
        ? Missing("/realServer", $"Specify a real server as address:port.")
        : ForService(service => Answers.Ok(plan(service.Name, server)));

    private ActionPlan Drain(string service, string server)
    {
        var drained = ServiceServer.All(status.Topology).Where(one => one.Name == $"{service}/{server}").ToList();
        return UntilDrained(service, server, drained).Draining(drained, Reserves ?? Reserves.Of(_view, drained));
    }

    /// <summary>Connections may take a day to end, but a table that stays unknown fails the drain like any other wait.</summary>
    private static ActionPlan UntilDrained(string service, string server, List<ServiceServer> drained)
    {
        var grace = new GracePeriod(ActionPlan.UsuallyThroughWithin);
        return new($"{service}/{server}")
        {
            Why = $"{service}/{server} is drained",
            Change = topology => ServiceEdits.Drain(topology, $"{service}/{server}"),
            WaitsFor = now => DrainProgress.OpenConnections(now, service, server) ?? Unknown(now),
            Failure = now => grace.Lasting(now, Unknown(now)) is { } unknown ? (Sentence)$"{unknown}." : null,
            Withdrawal = now => Withdrawals.OfDrain(now, $"{service}/{server}"),
            ThroughWithin = ConnectionsEnd,
        };

        Sentence? Unknown(ClusterStatus now) =>
            Unapplied(now) ?? drained.Select(one => DrainProgress.UntilSeen(ClusterView.Of(now), one)).FirstOrDefault();
    }

    private Answer<ActionPlan> Fence(string target)
    {
        var levels = FencePlan.Levels(status.Topology, target);
        if (levels.Count == 0)
            return Answers.Not<ActionPlan>(Codes.Conflict, $"No fence device is configured for {target}.");
        // Who coordinates is cut off by the best of the others, who know by themselves which of them that is.
        var by = Coordinator() is { } coordinator && coordinator != target ? [coordinator] : status.Nodes.Where(n => n.Connected && n.Name != target).Select(n => n.Name).ToList();
        var before = NewestEvent();
        return by.Count == 0 ? NoCoordinator() : Answers.Ok(new ActionPlan(target)
        {
            Nodes = by,
            Command = new(default, request.Kind, Target: target),
            WaitsFor = now => FencingWaitsFor(now, target, before),
            ThroughWithin = FencingBegins + TimeSpan.FromMilliseconds( // each attempt is off and status
                levels.Sum(level => FencePlan.DelayMs(level, target, chance: 1) + level.Sum(d => 2.0 * d.Attempts * d.TimeoutMs))),
        });
    }

    /// <summary>For a device that says that the node is off. One that refuses is asked again by the agents themselves.</summary>
    private static Sentence? FencingWaitsFor(ClusterStatus now, string target, long before) =>
        now.RecentEvents.Where(e => e.Id > before && e.Kind is EventKind.NodeFenced or EventKind.FencingFailed && e.Data.GetValueOrDefault("target") == target).MaxBy(e => e.Id) switch
        {
            { Kind: EventKind.NodeFenced } => null,
            { } failed => $"{Sentence.Reported(failed.Data.GetValueOrDefault("reason"))}; retrying",
            null => $"no device has confirmed yet that {target} is off",
        };

    private bool AwaitsRemoved(string node) =>
        status.Nodes.Any(n => n.Report?.Membership.Removed?.Contains(node, StringComparer.Ordinal) == true);

    private Answer<ActionPlan> ConfirmFenced(string target)
    {
        // Also one without quorum: it may wait for this very word.
        var coordinators = status.Nodes.Where(n => n.Connected && n.Name != target && n.Report?.Membership.Coordinator == n.Name).Select(n => n.Name).ToList();
        if (status.Nodes.Any(n => n.Name == target && n.Connected))
            return Answers.Not<ActionPlan>(Codes.Conflict, $"{target} is not off: its agent answers. Power it off, then try again.");
        if (coordinators.Count == 0)
            return NoCoordinator();
        return Answers.Ok(ConfirmationPlanner.Follow(target, coordinators, status, NewestEvent()) with
        {
            Nodes = coordinators,
            Command = new(default, request.Kind, Target: target),
        });
    }

    /// <summary>From the node that is named, which need not be a director; else from all that check.</summary>
    private Answer<ActionPlan> RunCheck(VirtualService service) => request.Node is { } node
        ? NoNode("/node", node) ?? From(service, status.Nodes.Where(n => n.Name == node), $"The agent of {node} is not connected.")
        : From(service, status.Nodes.Where(n => n.Report?.Checks.Count > 0), $"No director of {service.Name} is connected.");

    private Answer<ActionPlan> SelfTest(VirtualService service)
    {
        var group = service.Group ?? IpvsCompiler.Holders(status.Topology).GetValueOrDefault(service.Name)?.Name;
        var owners = status.Nodes.Where(node => group is not null && _view.ReportOf(node.Name)?.Runs(group) == true);
        return From(service, owners, $"No director of {service.Name} is connected.");
    }

    private Answer<ActionPlan> From(VirtualService service, IEnumerable<NodeStatus> nodes, Sentence otherwise)
    {
        var connected = nodes.Where(n => n.Connected).Select(n => n.Name).ToList();
        return connected.Count == 0 ? Answers.Not<ActionPlan>(Codes.Conflict, otherwise) : Answers.Ok(new ActionPlan(request.RealServer is null ? service.Name : $"{service.Name}/{request.RealServer}")
        {
            Nodes = connected,
            Command = new AgentCommand(default, request.Kind) { Service = service.Name, RealServer = request.RealServer },
            AnswerWithin = ChecksTake,
            FailureOfAnswers = answers => FailedServers.Tell(request.Kind, answers),
        });
    }

    /// <summary>Another node that holds groups unknown to the cluster, unless the node of the request is an owner itself.</summary>
    private string? HeldByObserver() => Report(status, request.Node ?? "")?.CutOver is { Observing: true, Groups.Count: 0 }
        ? status.Nodes.FirstOrDefault(n => n.Report?.CutOver is { Observing: true, Groups.Count: > 0 })?.Name
        : null;

    private long NewestEvent() => status.RecentEvents.Select(e => e.Id).DefaultIfEmpty().Max();

    private string? Coordinator() => CoordinatorOf(_view);

    private static NodeReport? Report(ClusterStatus now, string node) => now.Nodes.FirstOrDefault(n => n.Name == node)?.Report;

    private Answer<ActionPlan>? NoNode(string pointer, string node) => status.Topology.Nodes.Any(n => n.Name == node) ? null
        : Invalid(pointer, "unknown-node", $"Cluster \"{status.Cluster.Name}\" has no node \"{node}\". It has: {string.Join(", ", status.Topology.Nodes.Select(n => n.Name))}.");

    private Answer<ActionPlan> NoCoordinator() => _view.IsObserved
        ? Answers.Not<ActionPlan>(Codes.Unreachable, ObservedActions.NoEffect)
        : Answers.Not<ActionPlan>(Codes.Unreachable, $"No connected node is the cluster's coordinator right now.");

    private static Answer<ActionPlan> Missing(string pointer, Sentence message) => Invalid(pointer, "missing", message);

    internal static Answer<ActionPlan> Invalid(string pointer, string code, Sentence message) =>
        Answers.Not<ActionPlan>(Codes.Invalid, message, [ValidationProblem.Of(pointer, code, message)]);
}
