using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Host.Peers;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux.Reach;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health;

/// <summary>Finds out whether this node may run each group and whether the VIPs answer, and runs the notify hooks.</summary>
internal sealed class HealthPart : IReportSource, IDisposable
{
    private readonly PingWatch _pings;
    private readonly ServerPathWatch _paths;
    private readonly PauseWatch _pauses;
    private readonly VipVerifier? _verifier;
    private readonly PortWatch? _ports;

    /// <param name="report">This node's, to compare with what its peers observe.</param>
    public HealthPart(StatePart state, VipsPart vips, ResourcesPart resources, PeersPart peers, IBalancer director,
        Func<NodeReport> report)
    {
        var host = state.Host;
        resources.Programs.IsServed = new OwnVips(state.Node, state.Topology, host.Time).Answer;
        _pings = new(host.Ping, state.Events, state.Loop.Post);
        _ports = host.VipClient is null ? null : new(state.Node, host.State, director, state.Board, state.Log<PortWatch>());
        _verifier = host.VipClient is not { } open ? null
            : new(state.Node, open(), new(host.State, state.Disk), host.Time, state.Board.Changed, state.Log<VipVerifier>())
            {
                Clients = new(state.Node, new LinuxTrafficReader())
                {
                    OwnAddresses = () => director.OwnAddresses,
                    SawServers = director.SeeTraffic,
                },
                Membership = () => state.Board.Latest ?? report().WithWatchedGroups(),
                Signals = new(state.Signals),
                Doubts = () => _ports?.Doubts ?? [],
            };
        Unserved = new(peers.NewClient(), report, state.Board, state.Loop.Post, state.Log<UnservedGroups>())
        {
            ReachesServers = () => [.. director.Reach().Where(group => group.Value == ServerReach.Some).Select(group => group.Key)],
            HeardOfStalls = service => _ports?.HearOfStalls(service),
        };
        _paths = new(state.Node, peers.NewClient(), director, state.Board, state.Log<ServerPathWatch>());
        _pauses = new(state, peers.NewClient());
        var privileges = new VipPrivileges(host.Kernel.Privileges);
        var needs = new HostNeeds(addresses => ServiceAddresses.ResolveAll(addresses, host.Kernel), () => director.Unusable)
        {
            DirectorWaitsFor = director.FailbackWaitsFor,
            NewVip = group => privileges.ObstacleTo(group) ?? vips.Pair.ObstacleTo(group) ?? vips.New.ObstacleTo(group),
        };
        Conditions = new(state.Node, host.Kernel, needs, state.Events, host.Time, state.Loop.Post)
        {
            Signals = new(state.Signals),
            Overloads = new(group => state.Board.Latest?.Runs(group) == true, group => _verifier?.AnswersClients(group) == true),
            Rating = resources.Rate,
            Access = resources.Obstacles,
            Delivery = (topology, groups) => privileges.AddMarks(vips.Delivery.Conditions(groups), groups)
                .Concat(director.DeadServices(groups)).Concat(_paths.Conditions(topology)),
        };
        state.Conditions.Listen(Conditions.LookNow, Conditions.LookSoon);
        Hooks = new(state.Node, state.Topology, () => Conditions.Reports, state.Events, StartedResources.FolderOf(host.Identity.AgentId));
    }

    /// <value>They get each topology just before the loop does.</value>
    public ConditionWatch Conditions { get; }

    public UnservedGroups Unserved { get; }

    public NotifyRunner Hooks { get; }

    public IReadOnlyList<TrafficReport> Traffic => _verifier?.Clients?.Traffic ?? [];

    /// <summary>Only while the loop runs.</summary>
    public void Follow(ClusterTopology topology)
    {
        _pings.Follow(topology.PingGroups, topology.Quorum.PingGroup);
        _verifier?.Follow(topology);
        _ports?.Follow(topology);
        Unserved.Follow(topology);
    }

    /// <summary>While the node observes, it runs no condition and no hook, and only tests the VIPs as a client.</summary>
    /// <param name="longestFailover">Of the predecessor. A shorter silence fails no test.</param>
    public void TestVips(ClusterTopology topology, TimeSpan longestFailover) =>
        _verifier?.Follow(topology with { Timing = topology.Timing with { DeadtimeMs = (int)longestFailover.TotalMilliseconds } });

    public NodeReport AddTo(NodeReport report) => (_verifier?.AddTo(report) ?? report with { Observations = [] }) with
    {
        Pings = _pings.Reports,
        PortTests = _ports?.Results,
        Conditions = [.. Conditions.Reports, .. report.Conditions],
    };

    /// <inheritdoc cref="VipVerifier.TestFails"/>
    public void WhileTestFails(Action call) => _verifier?.TestFails = call;

    /// <inheritdoc cref="VipVerifier.Repeat"/>
    public void RepeatTests(string group) => _verifier?.Repeat(group);

    /// <summary>An operator's cleanup.</summary>
    public void Forget(string group)
    {
        RepeatTests(group);
        _ports?.Forget(group);
    }

    /// <inheritdoc cref="VipVerifier.Dismiss"/>
    public void DismissTests(string group) => _verifier?.Dismiss(group);

    public void Dispose()
    {
        _pings.Dispose();
        _verifier?.Dispose();
        _ports?.Dispose();
        Unserved.Dispose();
        Conditions.Dispose();
        _paths.Dispose();
        _pauses.Dispose();
        Hooks.Dispose();
    }
}
