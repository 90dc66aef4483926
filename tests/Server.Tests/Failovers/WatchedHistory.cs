using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Agent.Simulation.Histories;
using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>Plays a scenario with a client for each group, and with a portal that hears every running agent and has no probe.</summary>
internal sealed class WatchedHistory
{
    private const int RequestsPerKeepalive = 5;

    private readonly Cluster _cluster;
    private readonly List<ClusterEvent> _events = [];
    private readonly Dictionary<string, AgentProcess?> _agents = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (GroupClient Client, int StartedAt)> _tenures = new(StringComparer.Ordinal);

    /// <summary>By group: since when the record says that it is failing over.</summary>
    private readonly Dictionary<string, long> _alarms = new(StringComparer.Ordinal);
    private bool _hasNews;

    private WatchedHistory(Cluster cluster)
    {
        _cluster = cluster;
        _cluster.Listener = Hear;
        Ask();
    }

    public List<ComparedMove> Moves { get; } = [];

    /// <value>Failovers that were shown because of an order, which was withdrawn before the owner stopped.</value>
    public int WithdrawnOrders { get; private set; }

    /// <value>Failovers that were shown without an order to start, although the owner did not stop and served throughout.</value>
    public List<string> FalseAlarms { get; } = [];

    /// <value>The invariant that a random history broke, if any.</value>
    public string? Failure { get; private set; }

    public static WatchedHistory Of(string scenario)
    {
        var player = new Player(scenario);
        var history = new WatchedHistory(player.Cluster);
        foreach (var action in player.Actions)
            player.Do(action);
        player.Cluster.Run(TimeSpan.FromMilliseconds(2 * player.Cluster.Topology.Timing.DeadtimeMs));
        history.EndAlarms();
        return history;
    }

    public static WatchedHistory OfSeed(int seed)
    {
        WatchedHistory? history = null;
        var outcome = SeedRun.Watched(new((ulong)seed), cluster => history = new(cluster));
        history!.Failure = outcome.Failure;
        history.EndAlarms();
        return history;
    }

    private void EndAlarms() => _alarms.Keys.ToList().ForEach(EndAlarm);

    private void Ask()
    {
        AskClients();
        if (_hasNews)
            _tenures.Keys.ToList().ForEach(LookAtHeadline);
        _hasNews = false;
        var keepalive = TimeSpan.FromMilliseconds(_cluster.Topology.Timing.KeepaliveMs);
        _cluster.Scheduler.After(keepalive / RequestsPerKeepalive, Ask);
    }

    private void AskClients()
    {
        foreach (var (client, _) in _tenures.Values)
            client.Ask();
        foreach (var machine in _cluster.Machines)
            NoteAgent(machine);
    }

    /// <summary>The agent's host code says these two events, and the simulator has only its core.</summary>
    private void NoteAgent(Machine machine)
    {
        if (machine.Agent is not { } agent || _agents.GetValueOrDefault(machine.Name) == agent)
            return;
        _agents[machine.Name] = agent;
        if (agent.IsReplacement)
            Store(machine.Name, EventKind.AgentStopped, new Dictionary<string, string>(StringComparer.Ordinal) { ["reason"] = "replaced" });
        Store(machine.Name, EventKind.AgentStarted, new Dictionary<string, string>(StringComparer.Ordinal));
    }

    private void Hear(string node, EmitEvent said)
    {
        foreach (var machine in _cluster.Machines)
            NoteAgent(machine);
        Store(node, said.Kind, said.Data);
        _hasNews |= said.Kind is EventKind.NodeDead or EventKind.NodeUp or EventKind.OrderGiven or EventKind.LeaseLost
            || said.Data.GetValueOrDefault("count") == "2";
        if (said.Kind is EventKind.GroupStarted or EventKind.GroupStopped)
            AskClients();
        if (said.Kind == EventKind.GroupStarted)
            Started(said.Data["group"], _cluster[node]);
    }

    private void Store(string node, string kind, IReadOnlyDictionary<string, string> data)
    {
        var order = _cluster.Scheduler.Now / TimeSpan.TicksPerMicrosecond;
        _events.Add(new(_events.Count + 1, "c", node, order, DateTimeOffset.UnixEpoch + _cluster.Elapsed, kind, default, data));
    }

    private void Started(string name, Machine owner)
    {
        _alarms.Remove(name);
        var group = owner.Topology.Groups.FirstOrDefault(one => one.Name == name && !one.OnEveryMember);
        if (_tenures.Remove(name, out var last) && group is not null)
        {
            var events = _events[last.StartedAt..];
            var record = Arrival.Of([events[^1]], events, owner.Topology).SingleOrDefault()?.Story;
            Moves.Add(new(record, last.Client, events, owner.Topology.Timing));
        }

        if (group is not null && new GroupClient(_cluster, group, owner) is { NeedsAnything: true, IsServed: true } client)
            _tenures[name] = (client, _events.Count - 1);
    }

    private void LookAtHeadline(string group)
    {
        var (client, startedAt) = _tenures[group];
        if (!client.IsServed)
            return;
        var topology = client.Owner.Topology;
        var scene = Scene.Of(client.Group, _events[startedAt..], new Presence([], topology), topology).Last();
        if (scene.Started is null && MoveView.IsFault(scene.Trouble.Cause))
            _alarms.TryAdd(group, _cluster.Scheduler.Now);
        else
            EndAlarm(group);
    }

    private void EndAlarm(string group)
    {
        var (client, startedAt) = _tenures[group];
        if (!_alarms.Remove(group, out var since))
            return;
        if (!client.IsServed || client.LostAt >= since || client.OtherServedAt <= since)
            return;
        var events = _events[startedAt..];
        if (events.Exists(e => e.Kind is EventKind.GroupStopping or EventKind.GroupRestarting && e.Said("group") == group))
            return;
        if (events.Exists(e => e.Is(EventKind.OrderGiven, "group", group) && e.Said("reason") == "start"))
            WithdrawnOrders++;
        else
            FalseAlarms.Add($"{group} at {TimeSpan.FromTicks(since).TotalMilliseconds:0} ms{ComparedMove.Tell(events, group)}");
    }
}
