using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Simulation.Hosts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The probes of the switch port. A sound port answers each, so the model probes only from a fault until its last effect.</summary>
public sealed partial class AgentProcess
{
    /// <summary>The router is asked twice.</summary>
    private static readonly TimeSpan ProbeTime = TimeSpan.FromMilliseconds(300);

    /// <summary>The agent learns of a missing heartbeat from its next report.</summary>
    private static readonly TimeSpan NoticeTime = TimeSpan.FromMilliseconds(100);

    private readonly SwitchPort _port = new();
    private bool _watchesPort;
    private ulong _receivedFrames;

    private PeerReach Reach => PeerContact.ReachIn(Core.Report(_machine.Now), _machine.Topology);

    public void WatchPort()
    {
        if (_watchesPort)
            return;
        _watchesPort = true;
        _cluster.Scheduler.After(NoticeTime, () => Guarded(ProbePort));
    }

    private void ProbePort()
    {
        var reach = Reach;
        var isMissed = reach != PeerReach.Whole && _machine.PortFault != PortFault.None;
        _cluster.Scheduler.After(isMissed ? ProbeTime : TimeSpan.Zero, () => Guarded(() => EndProbe(reach, isMissed)));
    }

    private void EndProbe(PeerReach reach, bool isMissed)
    {
        var before = _receivedFrames;
        if (!_machine.PortFault.HasFlag(PortFault.Deaf))
            _receivedFrames++;
        if (_port.Note(isMissed ? new(before, _receivedFrames) : null, reach, _machine.Now) is { } isDead)
            OnLoop(() => _groups.PortChanged(SimulatedAddresses.Interface, isDead, _machine.Topology));
        LookAtHost();

        var hasEffect = _port.StateFor(wouldStartAlone: false, _machine.Now) is not null;
        _watchesPort = hasEffect || _machine.PortFault != PortFault.None;
        if (_watchesPort)
            _cluster.Scheduler.After(hasEffect ? SwitchPort.Pause : NoticeTime, () => Guarded(ProbePort));
    }

    private VipObstacle? PortObstacleTo(Group group)
    {
        if (!_watchesPort || group.Resources.OfType<IpResource>().FirstOrDefault() is not { } vip)
            return null;
        var wouldStartAlone = Reach == PeerReach.Alone && !_machine.Kernel.Answers(IPAddress.Parse(vip.Address), _machine.Now);
        var state = _port.StateFor(wouldStartAlone, _machine.Now);
        return state is null ? null : new(vip.Name, state.Value, GroupRunner.DeadPort(SimulatedAddresses.Interface));
    }
}
