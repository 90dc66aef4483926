using System.Net;
using ClusterPortal.Agent.Core;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>One node's own decisions in virtual time: the agent's core with an obedient machine around it.</summary>
internal sealed class VirtualNode : IdealHost
{
    /// <summary>What a healthy machine needs to set or remove an address, and to write to its disk.</summary>
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private readonly VirtualCluster _cluster;
    private readonly ClusterNode _core;
    private readonly List<Effect> _effects = [];
    private readonly List<NodeInput> _inbox = [];
    private readonly Dictionary<string, GroupState> _groups = new(StringComparer.Ordinal);
    private readonly HashSet<string> _held = new(StringComparer.Ordinal);
    private readonly VirtualConditions _conditions;
    private byte[]? _buffer;
    private Instant _timerAt = Instant.Never;

    public VirtualNode(VirtualCluster cluster, NodeStart start)
    {
        (_cluster, Name, _conditions) = (cluster, start.Name, new(start.Topology));
        Watchdog = start.Watchdog;
        _core = new ClusterNode(start, Now);
        Arm();
    }

    public string Name { get; }

    public bool IsOn { get; private set; } = true;

    /// <inheritdoc cref="NodeStart.Watchdog"/>
    public TimeSpan Watchdog { get; }

    public bool FeedsWatchdog => _core.MayFeedWatchdog(Now);

    protected override Instant Now => new(_cluster.Time.Now + TimeSpan.TicksPerHour);

    public NodeReport Report() => _core.Report(Now);

    /// <summary>The group's address answers here.</summary>
    public bool Answers(string group) => IsOn && _groups.GetValueOrDefault(group) == GroupState.Started && !_held.Contains(group);

    public void PowerOff()
    {
        IsOn = false;
        _cluster.Serving.EndAll(Name);
        foreach (var group in _groups.Keys.ToList())
            Set(group, GroupState.Stopped);
    }

    public override void Take(NodeInput input)
    {
        if (!IsOn)
            return;
        _core.Step(_conditions.Take(input), Now, _effects);
        var effects = _effects.ToArray();
        _effects.Clear();
        foreach (var effect in effects)
            effect.DispatchTo(this);
        Arm();
    }

    /// <summary>Nodes with equal rosters share a heartbeat. For any other, the codec translates the indexes.</summary>
    public void Hear(Heartbeat packet, VirtualNode sender)
    {
        var heard = _core.Roster.Matches(sender._core.Roster) ? packet : Translate(packet, sender._core.Roster);
        if (heard is not null)
            Collect(new PacketReceived(heard, Path: 0));
    }

    public override void Handle(SendHeartbeat effect) => _cluster.Send(this, effect.Packet);

    public override void Handle(StopGroup effect)
    {
        Set(effect.Group, GroupState.Stopping); // the gate closes first
        base.Handle(effect);
    }

    public override void Handle(FenceNode effect) => _cluster.Fence(this, effect.Node);

    public override void Handle(WithdrawFencing effect) => _cluster.WithdrawFencing(this, effect.Node);

    public override void Handle(EmitEvent effect)
    {
        FollowHolds(effect);
        _cluster.Say(this, effect);
    }

    public override void Handle(HandoverDone effect) => PowerOff();

    public override void Handle(MigrateGroup effect)
    {
        _cluster.Serving.Migrates(effect.Group);
        base.Handle(effect);
    }

    protected internal override void Start(Resource resource, Action<Sentence?> done) =>
        _cluster.Work(_cluster.Hosts.StartOf(Name, resource), () =>
        {
            var isMissing = _cluster.Hosts.Lacks(Name, resource);
            Note(Served.Resource(resource.Name), resource, serves: IsOn && !isMissing);
            done(isMissing ? Sentence.Verbatim("missing") : null);
        });

    protected internal override void Stop(Resource resource, Action<Sentence?> done)
    {
        Note(Served.Resource(resource.Name), resource, serves: false);
        _cluster.Work(_cluster.Hosts.StopOf(Name, resource), () => done(null));
    }

    protected internal override bool Lacks(IpResource vip) => _cluster.Hosts.Lacks(Name, vip);

    protected internal override void Serve(IEnumerable<IPAddress> vips, bool serves)
    {
        foreach (var vip in vips)
            Note(Served.Vip(vip), new IpResource { Name = "", Address = vip.ToString() }, serves && IsOn);
    }

    protected override void Later(Action action) => _cluster.Time.After(Moment, action);

    protected override void Answer(NodeInput result) => Later(() => Collect(result));

    /// <summary>A held group without VIPs stays started, but nobody may count on it until the lease is back.</summary>
    private void FollowHolds(EmitEvent said)
    {
        if (said.Kind == EventKind.GroupHeld)
        {
            _held.Add(said.Data["group"]);
            _cluster.Moved(said.Data["group"]);
        }
        else if (said.Kind == EventKind.LeaseGained)
        {
            var resumed = _held.ToList();
            _held.Clear();
            resumed.ForEach(_cluster.Moved);
        }
    }

    private Heartbeat? Translate(Heartbeat packet, Roster ofSender)
    {
        _buffer ??= new byte[HeartbeatCodec.MaxLength];
        var length = HeartbeatCodec.Encode(packet, ofSender, _buffer);
        return HeartbeatCodec.Decode(_buffer.AsSpan(0, length), _core.Roster, out _);
    }

    /// <summary>The inputs of one instant are one step. Otherwise each of 255 results and 63 packets would evaluate every group.</summary>
    private void Collect(NodeInput input)
    {
        if (!IsOn)
            return;
        if (input is GroupResult result)
            Set(result.Group, result.State);
        if (_inbox.Count == 0)
            _cluster.Time.After(TimeSpan.Zero, TakeCollected);
        _inbox.Add(input);
    }

    private void TakeCollected()
    {
        var batch = new InputBatch([.. _inbox]);
        _inbox.Clear();
        Take(batch);
    }

    private void Note(Served what, Resource resource, bool serves)
    {
        if (_cluster.Serving.Set(what, Name, serves))
            _cluster.Steps.Add(new(Name, resource, serves));
        if (_conditions.Set(resource, serves) is { } changed)
            Take(changed);
    }

    private void Arm()
    {
        var deadline = _core.NextDeadline;
        if (deadline == _timerAt)
            return;
        _timerAt = deadline;
        if (deadline != Instant.Never)
            _cluster.Time.After(deadline - Now, () => Expire(deadline));
    }

    private void Expire(Instant deadline)
    {
        if (deadline != _timerAt)
            return;
        _timerAt = Instant.Never;
        Take(Tick.Instance);
    }

    private void Set(string group, GroupState state)
    {
        _groups[group] = state;
        _cluster.Serving.Set(Served.Group(group), Name, state == GroupState.Started);
        _cluster.Moved(group);
    }
}
