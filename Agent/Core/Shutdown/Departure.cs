using ClusterPortal.Agent.Core.Coordination;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Shutdown;

/// <summary>
/// The handover of an agent that was asked to stop. It is a standby that ends: the node stays a member for as long as resources are being
/// stopped, and gives up on anything else after <see cref="Patience"/>.
/// </summary>
internal sealed class Departure(NodeContext node, ViewAgreement views, LocalGroups groups, Coordinator coordinator)
{
    /// <summary>For the order to stop, and for the start on another node.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private Instant _patientUntil;
    private Instant _giveUpAt = Instant.Never;
    private bool _wasBusy;

    public bool Begun => _giveUpAt != Instant.Never;

    public bool Done { get; private set; }

    public Instant NextDeadline => !UnderWay ? Instant.Never : _wasBusy ? _giveUpAt : Instant.Min(_patientUntil, _giveUpAt);

    private bool UnderWay => Begun && !Done;

    public void Begin()
    {
        if (Begun)
            return;
        node.Standby = true;
        node.Changed = true;
        _patientUntil = node.Now + Patience;
        var resources = node.Topology.Groups.SelectMany(group => group.Resources).Union(groups.All.SelectMany(group => group.Resources));
        _giveUpAt = node.Now + (Patience * 4) + TimeSpan.FromMilliseconds(resources.Sum(LongestMs));
        groups.StopBlocked("agent-stopping");
        if (!views.Installed || node.Maintenance)
            groups.StopAll("agent-stopping");
    }

    public void Work()
    {
        if (!UnderWay)
            return;
        if (_wasBusy)
            _patientUntil = node.Now + Patience;
        var impatient = node.Now >= _patientUntil;
        if (impatient || !views.Installed || node.Maintenance)
            groups.StopAll("agent-stopping");
        _wasBusy = groups.AnyInTransition || AnotherStops();
        if (node.Now < _giveUpAt && (_wasBusy || (!impatient && (!groups.AllStopped || StartsElsewhere()))))
            return;
        Done = true;
        node.Changed = true;
    }

    /// <summary>A start that is under way and then the stop, each with the status calls around it.</summary>
    private static long LongestMs(Resource resource) =>
        resource.EndsWithLease ? 0 : (long)resource.StartTimeoutMs + resource.StopTimeoutMs + (4L * resource.MonitorTimeoutMs)
            + (resource is VmResource { AllowMigrate: true } machine ? machine.MigrateTimeoutMs ?? LiveMigration.DefaultTimeoutMs : 0);

    /// <summary>
    /// What stops elsewhere may have to go before a group here. And a node that is handing over too may need this one's vote: without a
    /// lease its watchdog would reset it in the middle of the stop.
    /// </summary>
    private bool AnotherStops()
    {
        foreach (var other in node.Up)
        {
            var last = node.Peer(other).Last!;
            if ((last.Standby || !groups.AllStopped) && last.Groups.Any(word => word.State == GroupState.Stopping))
                return true;
        }

        return false;
    }

    private bool StartsElsewhere() => views.Coordinates && views.Installed
        && coordinator.Placements.Any(placement => placement.Target is not null && placement.WaitingFor is not (null or "maintenance"));
}
