using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>Nodes on a perfect network whose links can be cut. The same calls give the same history.</summary>
internal sealed class VirtualCluster
{
    /// <summary>What a prediction may cost: some seconds of one processor.</summary>
    private const long MostSteps = 600_000;

    private static readonly TimeSpan Latency = TimeSpan.FromMicroseconds(300);

    private readonly HashSet<(string From, string To)> _cuts = [];
    private readonly Dictionary<string, (bool Answers, long Since, long Silent)> _answering = new(StringComparer.Ordinal);
    private readonly List<VirtualNode> _nodes = [];
    private readonly List<PredictedEvent> _told = [];
    private readonly HashSet<(string Node, string Device)> _brokenDevices;
    private readonly List<FenceRequest> _delayedFences = [];
    private readonly long _longestWatchdogMs;
    private ClusterTopology _topology;
    private long _revision = 1;
    private long? _start;
    private bool _isSwitchDown;
    private int _fencing;
    private int _working;
    private ulong _incarnations;

    /// <param name="nodes">Each with its last report if there is one.</param>
    public VirtualCluster(
        ClusterTopology topology, IReadOnlyList<(string Name, NodeReport? Report)> nodes, KnownHosts hosts, VirtualTime time)
    {
        Time = time;
        (_topology, Serving, Hosts) = (topology, new(Time), hosts);
        _brokenDevices = [.. nodes.SelectMany(n => (n.Report?.FenceDevices ?? []).Where(f => !f.Ok).Select(f => (n.Name, f.Device)))];
        _longestWatchdogMs = nodes.Max(n => n.Report?.WatchdogMs) ?? 0;
        foreach (var (name, report) in nodes)
            Add(name, report);
    }

    public VirtualTime Time { get; }

    public IReadOnlyList<VirtualNode> Nodes => _nodes;

    public ServingLog Serving { get; }

    public KnownHosts Hosts { get; private set; }

    /// <value>False: the prediction was given up because it cost too much.</value>
    public bool IsWhole { get; private set; } = true;

    public IReadOnlyList<PredictedEvent> Told => _told;

    /// <value>Since <see cref="Begin"/>.</value>
    public List<HostStep> Steps { get; } = [];

    /// <value>The nodes that a fence device was asked about since <see cref="Begin"/>.</value>
    public SortedSet<string> Fenced { get; } = new(StringComparer.Ordinal);

    /// <value>The groups that have started or stopped since this was cleared.</value>
    public HashSet<string> Changed { get; } = new(StringComparer.Ordinal);

    public IReadOnlyList<NodeReport> Reports() => [.. Nodes.Where(n => n.IsOn).Select(n => n.Report())];

    public VirtualNode? this[string name] => Nodes.FirstOrDefault(n => n.Name == name);

    public string? OwnerOf(string group) => Nodes.FirstOrDefault(n => n.Answers(group))?.Name;

    /// <summary>Starts an agent with the newest revision.</summary>
    public void Add(string name, NodeReport? report) => _nodes.Add(new VirtualNode(this, new NodeStart
    {
        Name = name,
        Incarnation = ++_incarnations,
        Boot = 1,
        Topology = _topology,
        Revision = _revision,
        RevisionHash = (ulong)_revision,
        Persisted = new StatePersisted(0, TimeSpan.Zero),
        Standby = report is { Membership.Standby: true } && report.Groups.All(group => group.State.IsIdle()),
        Watchdog = TimeSpan.FromMilliseconds(report?.WatchdogMs ?? 0),
        SynchronousClones = Hosts.SynchronousClones,
    }));

    /// <summary>As <see cref="Add"/>, in the place of a node that is off.</summary>
    public void Boot(string name)
    {
        if (this[name] is { IsOn: true })
            return;
        _nodes.RemoveAll(node => node.Name == name);
        Add(name, report: null);
    }

    /// <summary>From here on events are told, and gaps counted.</summary>
    public void Begin(KnownHosts hosts)
    {
        (_start, Hosts) = (Time.Now, hosts);
        Serving.Begin();
        Steps.Clear();
        Fenced.Clear();
        _answering.Clear();
        foreach (var group in _topology.Groups)
            _answering[group.Name] = (OwnerOf(group.Name) is not null, Time.Now, 0);
    }

    /// <summary>How long a group that answers again did not, since <see cref="Begin"/>; null: it always did, or does not now.</summary>
    public double? GapMs(string group) =>
        _answering.TryGetValue(group, out var seen) && seen is { Answers: true, Silent: > 0 } ? TimeSpan.FromTicks(seen.Silent).TotalMilliseconds : null;

    /// <summary>Every link works again.</summary>
    public void Join() => _cuts.Clear();

    /// <summary>Every link of this node works again.</summary>
    public void Join(string node) => _cuts.RemoveWhere(cut => cut.From == node || cut.To == node);

    public void Cut(LinkCut cut)
    {
        _cuts.Add((cut.From, cut.To));
        if (cut.BothWays)
            _cuts.Add((cut.To, cut.From));
    }

    /// <summary>While it is down, no client or fence device is reached, and heartbeats pass only on a serial line.</summary>
    public void SetSwitch(bool isDown)
    {
        _isSwitchDown = isDown;
        foreach (var group in _topology.Groups)
            CountGap(group.Name);
    }

    public void Follow(ClusterTopology topology)
    {
        _topology = topology;
        _revision++;
        foreach (var node in Nodes)
            node.Take(topology.Nodes.Any(n => n.Name == node.Name) ? new RevisionStored(topology, _revision, (ulong)_revision) : new StopRequested()); // who is left out hands over
    }

    public void Run(TimeSpan time) => IsWhole = IsWhole && Time.Run(time, MostSteps);

    /// <summary>A program starts or stops. Before <see cref="Begin"/> that takes no time.</summary>
    public void Work(TimeSpan takes, Action ended)
    {
        if (takes == TimeSpan.Zero || _start is null)
        {
            ended();
            return;
        }

        _working++;
        Time.After(takes, () =>
        {
            _working--;
            ended();
        });
    }

    /// <summary>Until slow starts and stops have ended. A start that fails for ever is retried for ever, so there is a bound.</summary>
    public void Finish()
    {
        var end = Time.Now + TimeSpan.TicksPerHour / 4;
        while (IsWhole && Time.Now < end && (_working > 0 || IsChanging()))
            Run(TimeSpan.FromSeconds(1));
    }

    /// <summary>Until views are agreed on and nothing is being moved, within bounds.</summary>
    public void Settle()
    {
        var deadtime = TimeSpan.FromMilliseconds(_topology.Timing.DeadtimeMs);
        Run(deadtime * 2);
        for (var i = 0; i < 20 && IsWhole && !IsQuiet(_ => false); i++)
            Run(deadtime);
    }

    /// <summary>Until every group runs or waits for an operator, but no longer than fencing and watchdogs can take.</summary>
    public void Recover()
    {
        var deadtime = TimeSpan.FromMilliseconds(_topology.Timing.DeadtimeMs);
        var fenceMs = _topology.Nodes.SelectMany(n => FencePlan.Levels(_topology, n.Name).Select(l => FencePlan.DelayMs(l, n.Name, 1)));
        var longest = (deadtime * 20) + TimeSpan.FromMilliseconds(_longestWatchdogMs + fenceMs.DefaultIfEmpty().Max() + 10_000);
        var end = Time.Now + longest.Ticks;
        Run(deadtime * 3);
        while (IsWhole && Time.Now < end && (_fencing > 0 || !IsQuiet(p => p.Remedies.Count > 0)))
            Run(deadtime);
    }

    public void Send(VirtualNode from, Heartbeat packet) => Time.After(Latency, () =>
    {
        if (_isSwitchDown && _topology.Paths.All(path => path.Kind != PathKind.Serial))
            return;
        Time.Spend(_nodes.Count);
        foreach (var to in _nodes)
        {
            if (to != from && to.IsOn && !_cuts.Contains((from.Name, to.Name)))
                to.Hear(packet, from);
        }
    });

    /// <summary>
    /// The node's first fence level whose devices pass their checks succeeds a second after its delay, unless the node that asked is off
    /// by then, has withdrawn its request during the delay, or has no network.
    /// </summary>
    public void Fence(VirtualNode by, string node)
    {
        var level = FencePlan.Levels(_topology, node).FirstOrDefault(l => !l.Any(d => _brokenDevices.Contains((by.Name, d.Name))));
        var delayMs = level is null ? (int?)null : FencePlan.DelayMs(level, node, chance: 0.5);
        _fencing++;
        if (level is not null)
            Fenced.Add(node);
        var request = new FenceRequest(by, node);
        _delayedFences.Add(request);
        Time.After(TimeSpan.FromMilliseconds(delayMs ?? 0), () => _delayedFences.Remove(request));
        Time.After(TimeSpan.FromMilliseconds((delayMs ?? 0) + 1_000), () =>
        {
            _fencing--;
            var succeeds = delayMs is not null && !request.IsWithdrawn && !_isSwitchDown;
            if (by.IsOn && succeeds)
                this[node]?.PowerOff();
            var error = request.IsWithdrawn ? FenceFailed.Dropped : (Sentence)$"no fence device can fence {node}";
            by.Take(succeeds ? new NodeFenced(node) : new FenceFailed(node, error));
        });
    }

    public void WithdrawFencing(VirtualNode by, string node)
    {
        foreach (var request in _delayedFences.Where(request => request.By == by && request.Target == node))
            request.IsWithdrawn = true;
    }

    /// <summary>The node is off, and was fenced long ago.</summary>
    public void WasFenced(string node)
    {
        _nodes.ForEach(other => other.Take(new NodeFenced(node)));
        if (KnownOff.Expires(_topology))
            Run(TimeSpan.FromMilliseconds(_topology.Timing.InitdeadMs));
    }

    public void Say(VirtualNode node, EmitEvent said)
    {
        if (_start is { } start)
            _told.Add(new(TimeSpan.FromTicks(Time.Now - start).TotalMilliseconds, node.Name, said.Kind, said.Severity, said.Data));
    }

    public void Moved(string group)
    {
        Changed.Add(group);
        CountGap(group);
    }

    private void CountGap(string group)
    {
        if (!_answering.TryGetValue(group, out var seen) || IsReached(group) == seen.Answers)
            return;
        _answering[group] = (!seen.Answers, Time.Now, seen.Silent + (seen.Answers ? 0 : Time.Now - seen.Since));
    }

    private bool IsReached(string group) => !_isSwitchDown && OwnerOf(group) is not null;

    private bool IsChanging() => Reports().Any(r => r.Groups.Any(g => g.IsHeld() || g.State is GroupState.Starting or GroupState.Stopping));

    private bool IsQuiet(Func<PlacementReport, bool> isStuck) => Reports().All(r =>
        (r.Membership.ViewInstalled || !r.Membership.Quorate)
        && r.Groups.All(g => g.IsHeld() || g.State is not (GroupState.Starting or GroupState.Stopping))
        && r.Placement.All(p => p.WaitingFor is null or WaitReasons.NoCandidate || isStuck(p)));

    private sealed class FenceRequest(VirtualNode by, string target)
    {
        public VirtualNode By => by;

        public string Target => target;

        public bool IsWithdrawn { get; set; }
    }
}
