using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Coordination;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Shutdown;

/// <summary>
/// The shutdown of an agent: a standby, followed by its exit. The node stays a member for as long as resources are being stopped, and
/// waits for anything else for <see cref="Timeout"/>.
/// </summary>
internal sealed class Departure(
    StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, ViewAgreement views, LocalGroups groups,
    GroupControl control, Coordinator coordinator)
{
    /// <summary>For the order to stop, and for the start on another node.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private Instant _waitsUntil;
    private Instant _giveUpAt = Instant.Never;
    private bool _wasBusy;

    public bool Begun => _giveUpAt != Instant.Never;

    public bool Done { get; private set; }

    public Instant NextDeadline => !UnderWay ? Instant.Never : _wasBusy ? _giveUpAt : Instant.Min(_waitsUntil, _giveUpAt);

    private bool UnderWay => Begun && !Done;

    public void Begin()
    {
        if (Begun)
            return;
        self.StandbyRequested = true;
        self.StandbyCause = null;
        step.Changed = true;
        _waitsUntil = step.Now + Timeout;
        var resources = cluster.Topology.Groups.SelectMany(group => group.Resources)
            .Union(groups.All.SelectMany(group => group.Resources));
        _giveUpAt = step.Now + (Timeout * 4) + TimeSpan.FromMilliseconds(resources.Sum(LongestMs));
        control.StopBlocked(StopReason.Shutdown);
        if (!views.Installed || cluster.Maintenance)
            control.StopAll(StopReason.Shutdown);
    }

    public void Advance()
    {
        if (!UnderWay)
            return;
        if (_wasBusy)
            _waitsUntil = step.Now + Timeout;
        var timedOut = step.Now >= _waitsUntil;
        if (timedOut || !views.Installed || cluster.Maintenance)
            control.StopAll(StopReason.Shutdown);
        _wasBusy = groups.AnyInTransition || AnotherStops();
        if (step.Now < _giveUpAt && (_wasBusy || (!timedOut && (!groups.AllStopped || coordinator.HasPendingStarts))))
            return;
        Done = true;
        step.Changed = true;
    }

    /// <summary>A start that is under way and then the stop, each with the status calls around it.</summary>
    private static long LongestMs(Resource resource) =>
        resource.EndsWithLease ? 0 : ResourceTimeouts.LongestStartAndStopMs(resource) + (4L * resource.MonitorTimeoutMs)
            + (resource is OcfResource { Coordinated: true } ? ResourceTimeouts.LongestOwnMs : 0) // a recovery may overrun
            + (resource is VmResource { AllowMigrate: true } machine ? machine.MigrateTimeoutMs ?? LiveMigration.DefaultTimeoutMs : 0);

    /// <summary>
    /// A group that stops elsewhere may have to go before one here. And a peer that shuts down too may need this node's vote: without a
    /// lease, its watchdog would reset it in the middle of the stop.
    /// </summary>
    private bool AnotherStops()
    {
        foreach (var other in peers.Up)
        {
            var last = peers[other].Last!;
            if ((last.Standby || !groups.AllStopped) && last.Groups.Any(report => report.State == GroupState.Stopping))
                return true;
        }

        return false;
    }
}
