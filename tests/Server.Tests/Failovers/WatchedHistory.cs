using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Agent.Simulation.Histories;
using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>Plays a scenario with a client for each group, and with a portal that hears every running agent and has no probe.</summary>
internal sealed class WatchedHistory
{
    private const int RequestsPerKeepalive = 5;

    private readonly Cluster _cluster;
    private readonly Dictionary<string, AgentProcess?> _agents = new(StringComparer.Ordinal);
    private readonly Dictionary<string, GroupClient> _clients = new(StringComparer.Ordinal);
    private readonly FactClocks _clocks;
    private readonly List<Tenure> _ended = [];
    private readonly HashSet<(string Node, string Group)> _begun = [];

    private WatchedHistory(Cluster cluster)
    {
        _cluster = cluster;
        _clocks = new(cluster);
        _cluster.Listener = Hear;
        _cluster.TellsFacts = true;
        KeepAsking();
    }

    public List<ClusterEvent> Events { get; } = [];

    public List<ClusterEvent> Facts { get; } = [];

    public ClusterTopology Topology => _cluster.Topology;

    public IEnumerable<Tenure> Tenures => _ended.Concat(_clients.Values.Select(client => client.Tenure));

    public static WatchedHistory Of(string scenario)
    {
        var player = new Player(scenario);
        var history = new WatchedHistory(player.Cluster);
        foreach (var action in player.Actions)
            player.Do(action);
        player.Cluster.Run(TimeSpan.FromMilliseconds(2 * player.Cluster.Topology.Timing.DeadtimeMs));
        return history;
    }

    /// <summary>A seed needs its expectations: one of them makes the write by which the members recognise a restored disk.</summary>
    public static WatchedHistory OfSeed(int seed)
    {
        WatchedHistory? history = null;
        var outcome = SeedRun.Watched(new((ulong)seed), cluster => history = new(cluster));
        if (outcome.Failure is not null)
            throw new InvalidOperationException($"seed {seed}: {outcome.Failure}");
        return history!;
    }

    /// <summary>As a portal holds it.</summary>
    public ClusterHistory AsHeld(ClusterTopology topology) =>
        ClusterHistory.Empty(topology).With([.. Events, .. Facts], held: int.MaxValue);

    private void KeepAsking()
    {
        NoteAgents();
        AskClients();
        var keepalive = TimeSpan.FromMilliseconds(_cluster.Topology.Timing.KeepaliveMs);
        _cluster.Scheduler.After(keepalive / RequestsPerKeepalive, KeepAsking);
    }

    private void AskClients()
    {
        foreach (var client in _clients.Values)
            client.Ask();
    }

    /// <summary>The agent's host code says these two events, and the simulator has only its core.</summary>
    private void NoteAgents()
    {
        foreach (var machine in _cluster.Machines)
        {
            if (machine.Agent is not { } agent || _agents.GetValueOrDefault(machine.Name) == agent)
                continue;
            _agents[machine.Name] = agent;
            if (agent.IsReplacement)
                NoteReplacement(machine.Name);
            else
                NoteBoot(machine.Name);
        }
    }

    /// <summary>As with real agents, the start has the earlier time and is stored later.</summary>
    private void NoteReplacement(string node)
    {
        Store(node, EventKind.AgentStopped, new Dictionary<string, string>(StringComparer.Ordinal) { ["reason"] = "replaced" });
        Store(node, EventKind.AgentStarted, new Dictionary<string, string>(StringComparer.Ordinal));
        Events[^1] = Events[^1] with { Order = Events[^1].Order - 1 };
    }

    private void NoteBoot(string node)
    {
        _begun.RemoveWhere(one => one.Node == node);
        Store(node, EventKind.AgentStarted, new Dictionary<string, string>(StringComparer.Ordinal));
    }

    private void Hear(string node, EmitEvent said)
    {
        NoteAgents();
        if (FactEvent.IsFact(said.Kind))
        {
            AskClients();
            Facts.Add(Event(1_000_000 + Facts.Count, node, said.Kind, _clocks.Translate(_cluster[node], said.Data)));
            return;
        }

        Store(node, said.Kind, said.Data);
        if (said.Kind is EventKind.GroupStarting or EventKind.GroupStarted)
            _begun.Add((node, said.Data["group"]));
        if (said.Kind == EventKind.GroupStopped)
            _begun.Remove((node, said.Data["group"]));
        if (said.Data.TryGetValue("group", out var group) && _clients.TryGetValue(group, out var client))
        {
            if (IsDeath(said))
                client.ResourceDied(_cluster[node]);
            else if (said.Kind == EventKind.GroupStarting)
                client.Starting(_cluster[node]);
            else if (said.Kind == EventKind.GroupStopped)
                client.Stopped(_cluster[node]);
        }

        if (said.Kind is EventKind.GroupStarted or EventKind.GroupStopping or EventKind.GroupStopped or EventKind.GateOpened)
            AskClients();
        if (said.Kind == EventKind.GroupStarted)
            Started(said.Data["group"], _cluster[node]);
    }

    private bool IsDeath(EmitEvent said) => said.Kind is EventKind.GroupRestarting or EventKind.GroupStopping
        && Events.FindLast(e => e.Kind != said.Kind && e.Kind != EventKind.StandbySet) is { Kind: EventKind.GroupFailed } failure
        && failure.Data["group"] == said.Data["group"]
        && failure.Data["reason"] is "it died" or "its server does not answer";

    private void Store(string node, string kind, IReadOnlyDictionary<string, string> data) =>
        Events.Add(Event(Events.Count + 1, node, kind, data));

    private ClusterEvent Event(long id, string node, string kind, IReadOnlyDictionary<string, string> data)
    {
        var order = _cluster.Scheduler.Now / TimeSpan.TicksPerMicrosecond;
        return new(id, "c", node, order, DateTimeOffset.UnixEpoch.AddTicks(_cluster.Scheduler.Now), kind, default, data);
    }

    private void Started(string name, Machine owner)
    {
        _clients.Remove(name, out var last);
        if (owner.Topology.Groups.FirstOrDefault(one => one.Name == name && !one.OnEveryMember) is not { } group)
            return;
        if (last is not null)
            _ended.Add(last.Tenure with { Next = Events.Count - 1, Topology = owner.Topology });
        var client = new GroupClient(_cluster, group, owner, Events.Count - 1, machine => _begun.Contains((machine.Name, name)));
        if (client.NeedsAnything)
            _clients[name] = client;
    }
}
