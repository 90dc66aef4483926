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
    private readonly byte[] _buffer = new byte[HeartbeatCodec.MaxLength];
    private readonly Dictionary<string, GroupState> _groups = new(StringComparer.Ordinal);
    private readonly VirtualConditions _conditions;
    private int _timer;

    public VirtualNode(VirtualCluster cluster, NodeStart start)
    {
        (_cluster, Name, _conditions) = (cluster, start.Name, new(start.Topology));
        _core = new ClusterNode(start, Now);
        Arm();
    }

    public string Name { get; }

    public bool IsOn { get; private set; } = true;

    protected override Instant Now => new(_cluster.Time.Now + TimeSpan.TicksPerHour);

    public NodeReport Report() => _core.Report(Now);

    /// <summary>The group's address answers here.</summary>
    public bool Answers(string group) => IsOn && _groups.GetValueOrDefault(group) == GroupState.Started;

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
        if (input is GroupResult result)
            Set(result.Group, result.State);
        _core.Step(_conditions.Take(input), Now, _effects);
        var effects = _effects.ToArray();
        _effects.Clear();
        foreach (var effect in effects)
            effect.DispatchTo(this);
        Arm();
    }

    public void Hear(byte[] packet)
    {
        if (IsOn && HeartbeatCodec.Decode(packet, _core.Roster, out _) is { } heard)
            Take(new PacketReceived(heard, Path: 0));
    }

    public override void Handle(SendHeartbeat effect) =>
        _cluster.Send(this, _buffer[..HeartbeatCodec.Encode(effect.Packet, _core.Roster, _buffer)]);

    public override void Handle(StopGroup effect)
    {
        Set(effect.Group, GroupState.Stopping); // the gate closes first
        base.Handle(effect);
    }

    public override void Handle(FenceNode effect) => _cluster.Fence(this, effect.Node);

    public override void Handle(EmitEvent effect) => _cluster.Say(this, effect);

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

    private void Note(Served what, Resource resource, bool serves)
    {
        if (_cluster.Serving.Set(what, Name, serves))
            _cluster.Steps.Add(new(Name, resource, serves));
        if (_conditions.Set(resource, serves) is { } changed)
            Take(changed);
    }

    private void Arm()
    {
        var mine = ++_timer;
        if (_core.NextDeadline != Instant.Never)
            _cluster.Time.After(_core.NextDeadline - Now, () => { if (mine == _timer) Take(Tick.Instance); });
    }

    private void Set(string group, GroupState state)
    {
        _groups[group] = state;
        _cluster.Serving.Set(Served.Group(group), Name, state == GroupState.Started);
        _cluster.Moved(group);
    }
}
