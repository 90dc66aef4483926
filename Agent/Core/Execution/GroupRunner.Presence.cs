using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>What the runs mean for clients. It changes nothing, and allocates nothing, because the loop asks in every turn.</summary>
public sealed partial class GroupRunner
{
    /// <summary>The first VIP stands for all: they share the lease, and stop together.</summary>
    internal Presence PresenceOf(string group, Instant now)
    {
        if (!_runs.TryGetValue(group, out var run))
            return Presence.Absent;
        if (FirstVip(run) is { } vip)
        {
            if (!run.Addresses.TryGetValue(vip, out var address))
                return Presence.Absent;
            if (!vipFilter.IsOpen(address.Address) || now >= lease.End)
                return vipFilter.IsComplete ? Presence.Absent : Presence.Partial;
            if (_reportedCarriers.Contains(address.Interface))
                return Presence.WithoutCarrier;
        }

        var isWhole = run is { Phase: RunPhase.Started, Change: null } || (Kept(run) is not null && run.Untouched > 0);
        return isWhole ? Presence.Serving : Presence.Partial;
    }

    /// <summary>For a group that is <see cref="Presence.WithoutCarrier"/>, which includes one behind a dead switch port.</summary>
    internal Sentence LinkTroubleOf(string group) => TroubleOf(_runs[group].Addresses[FirstVip(_runs[group])!].Interface);

    /// <summary>Resources are being stopped, so one that has failed is not back yet.</summary>
    internal bool IsStopping(string group) => _runs.GetValueOrDefault(group) is { Phase: RunPhase.Stopping };

    /// <summary>How many resources keep running while others are appended or removed; null if neither is under way.</summary>
    private static int? Kept(GroupRun run) => run.Change is GroupChange.Append or GroupChange.Resize { Interrupts: null }
        ? run.Untouched
        : null;

    private static IpResource? FirstVip(GroupRun run)
    {
        var count = Kept(run) is > 0 and var kept ? kept : run.Resources.Count;
        for (var i = 0; i < Math.Min(count, run.Resources.Count); i++)
        {
            if (run.Resources[i] is IpResource { OnEveryMember: false } vip)
                return vip;
        }

        return null;
    }
}
