using System.Collections.Concurrent;
using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>
/// Keeps running the checks that the plan of a move runs on its target, on a thread of its own: as a group's owner on each standby, and as
/// a standby on the owner. The results move nothing, but can cast doubt on a director. Safe from any thread.
/// </summary>
internal sealed class PortWatch(string node, StateDirectory state, IBalancer director, ReportBoard board, ILogger log) : IDisposable
{
    /// <summary>Ports of one topology, and connections in one round.</summary>
    private const int Most = 32;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    /// <summary>The owner repeats it every 2 s, unless it waits for a silent member.</summary>
    private static readonly TimeSpan StallMemory = TimeSpan.FromSeconds(7);

    /// <summary>With a client every two seconds, the owner notices stalls and tells of them within this time.</summary>
    private static readonly TimeSpan StallLead = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _end = new();
    private readonly ErrorGuard _guard = new("test the ports of the standbys", log);
    private readonly HashSet<string> _open = new(state.ReadOpenPorts() ?? [], StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Instant> _stalledAt = new(StringComparer.Ordinal);
    private Dictionary<Duty, PortTrial> _trials = [];
    private volatile Subject? _subject;
    private volatile IReadOnlyList<PortTest> _results = [];
    private volatile IReadOnlyList<OwnerDoubt> _doubts = [];
    private Worker? _worker;

    /// <value>Null: there are none.</value>
    public IReadOnlyList<PortTest>? Results => _results is [_, ..] results ? results : null;

    public IReadOnlyList<OwnerDoubt> Doubts => _doubts;

    public void Follow(ClusterTopology topology)
    {
        lock (_lock)
        {
            _subject = new Subject(topology, [.. TargetCheck.Of(topology).Take(Most).Select(check => new Port(check, topology))]);
            _stalledAt.Clear();
            if (_worker is null && _subject.Ports.Count > 0)
                (_worker = new("standby ports")).PostAt(LeaseClock.Now + Tick, Poll);
        }
    }

    /// <summary>The owner says that no client of the virtual service completes a connection.</summary>
    public void HearOfStalls(string service) => _stalledAt[service] = LeaseClock.Now;

    /// <summary>An operator's cleanup says that a port which used to be open is meant to be closed.</summary>
    public void Forget(string group) => _worker?.Post(() =>
    {
        if (_open.RemoveWhere(key => key.StartsWith(group + ' ', StringComparison.Ordinal)) > 0)
            StoreOpenPorts();
    });

    public void Dispose()
    {
        _end.Cancel();
        _worker?.Dispose();
        _end.Dispose();
    }

    private void Poll()
    {
        var results = _guard.Run(Round, failed: _ => []);
        _doubts = _guard.Run(FindDoubts, failed: _ => []);
        if (!results.SequenceEqual(_results))
        {
            _results = results;
            board.Changed();
        }

        _worker!.PostAt(LeaseClock.Now + Tick, Poll);
    }

    private List<PortTest> Round()
    {
        var subject = _subject!;
        var duties = subject.Ports.SelectMany(port => Duties(subject.Topology, port)).Distinct();
        _trials = duties.ToDictionary(duty => duty, duty => _trials.GetValueOrDefault(duty) ?? duty.NewTrial());
        try
        {
            TestAsync(subject.Topology, LeaseClock.Now).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            return []; // the agent ends
        }

        var known = _open.Count;
        _open.UnionWith(_trials.Values.SelectMany(trial => trial.ProvenOpen));
        if (_open.Count > known)
            StoreOpenPorts();
        return [.. _trials.Values.Select(trial => trial.Result(_open.Contains(trial.Key))).OfType<PortTest>()];
    }

    private List<OwnerDoubt> FindDoubts() =>
        [.. _trials.Where(one => !one.Key.IsOfStandby).Select(one => DoubtOf(one.Key, one.Value)).OfType<OwnerDoubt>()];

    /// <summary>A port that has never admitted this node may admit only clients, so a test through it would prove nothing.</summary>
    private OwnerDoubt? DoubtOf(Duty duty, PortTrial trial)
    {
        var doubted = trial switch
        {
            { Fails: true } when _open.Contains(trial.DirectorKey) => duty.Port.Services.FirstOrDefault(),
            { Passes: true } => duty.Port.Services.Find(one => Stalls(one.Service!)),
            _ => null,
        };
        if (doubted is null || director.OwnerTestOf(doubted.Service!.Name) is not { } test)
            return null;
        return new(doubted, duty.Node, test) { ServedAt = trial.Fails ? trial.PassedAt : LeaseClock.Now - StallLead };
    }

    private bool Stalls(VirtualService service) => _stalledAt.TryGetValue(service.Name, out var at) && LeaseClock.Now < at + StallMemory;

    private List<Duty> Duties(ClusterTopology topology, Port port)
    {
        var own = board.Latest;
        var owner = own?.Runs(port.Check.Group) == true ? node : own?.Groups.FirstOrDefault(g => g.Group == port.Check.Group)?.RunningPeer;
        if (own is null || owner is null || port.Check.Client.Group.OnEveryMember)
            return [];
        var others = owner == node ? own.Peers.Where(peer => peer.Up).Select(peer => peer.Node) : [node];
        var standbys = others.Where(other => Planner.IsCandidate(topology, port.Check.Client.Group, other));
        return
        [
            .. from standby in standbys
               from at in port.Check.Addresses(topology, owner, standby).Take(1)
               select owner == node ? new Duty(port, standby, at.Target, IsOfStandby: true) : new Duty(port, owner, at.Owner, false),
        ];
    }

    /// <summary>Many groups in front of one proxy cost it one request.</summary>
    private Task TestAsync(ClusterTopology topology, Instant now)
    {
        var requests = _trials.Where(one => one.Value.IsDue(now)).GroupBy(one => (one.Key.Address, one.Key.Port.Request)).Take(Most);
        return Task.WhenAll(requests.Select(async alike =>
        {
            var outcome = await CheckRunner.RunAsync(alike.First().Key.Target(topology), negotiate: true, TimeProvider.System, _end.Token);
            foreach (var (_, trial) in alike)
                trial.Note(outcome, now);
        }));
    }

    private void StoreOpenPorts()
    {
        try
        {
            state.WriteOpenPorts([.. _open]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // After a restart, these ports then count only once they have passed again.
        }
    }

    private sealed record Subject(ClusterTopology Topology, List<Port> Ports);

    /// <summary>A check that keeps its history through a revision which leaves it alone.</summary>
    private sealed class Port(TargetCheck check, ClusterTopology topology)
    {
        public TargetCheck Check => check;

        /// <value>The checks of the virtual services on this port.</value>
        public List<ClientCheck> Services { get; } =
            [.. TargetCheck.VirtualPorts(topology, check.Client.Group).Where(one => one.Port == check.Port)];

        public string Request { get; } = JsonSerializer.Serialize(check.Client.Check, ContractJson.Default.HealthCheck);

        public override bool Equals(object? obj) =>
            obj is Port other && (other.Check.Group, other.Check.Scope, other.Request) == (check.Group, check.Scope, Request);

        public override int GetHashCode() => HashCode.Combine(check.Group, Request);
    }

    private sealed record Duty(Port Port, string Node, string Address, bool IsOfStandby)
    {
        public PortTrial NewTrial() => new(Port.Check, Node, IsOfStandby) { IsBalanced = Port.Services.Count > 0 };

        public CheckTarget Target(ClusterTopology topology) => RunningCheck.TargetAt(Address, Port.Check.Client, topology);
    }
}
