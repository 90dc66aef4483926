using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>
/// Plans out-of-service and in-service for a real server without an agent, in all its services at once. Its drains are the only record,
/// so the return also ends a drain from before.
/// </summary>
internal sealed class MachinePlanner(ClusterView before, ServerMachine machine)
{
    /// <summary>Generous, because a machine that takes longer stays drained until somebody asks again.</summary>
    private static readonly TimeSpan StartsWithin = TimeSpan.FromMinutes(10);

    private readonly string _name = machine.Name;

    private ClusterTopology Topology => before.Status.Topology;

    public ActionPlan TakeOut(Reserves? earlier)
    {
        var servers = ServersIn(Topology);
        var longestDrain = TimeSpan.FromSeconds(servers.Max(one => Drains.SecondsFor(one.Service)));
        var plan = new ActionPlan(_name)
        {
            Why = $"{_name} is out of service",
            Change = topology => ServiceEdits.Drain(topology, ServersIn(topology).Select(one => one.Name)),
            Withdrawal = now => FirstOf(now, one => Withdrawals.OfDrain(now, one.Name)),
            WaitsFor = now => WaitsForTables(now, DrainProgress.UntilUnused),
            Findings = now => ServingNamesake(now.Topology) is null ? [$"{_name} can be switched off."] : [],
            Unmet = now => ServingNamesake(now.Topology),
            ThroughWithin = longestDrain + ActionPlan.UsuallyThroughWithin,
            Note = EarlierDrains(),
        };
        return plan.Draining(servers, earlier ?? Reserves.Of(before, servers));
    }

    /// <summary>
    /// The drain ends only after new checks have passed. A director's last result may date from before the restart, and would send
    /// clients to a server that is still starting. A drained server that fails its check also raises no alert.
    /// </summary>
    public ActionPlan Return()
    {
        var undrain = Undrain();
        if (!ServersIn(Topology).Any(one => one.Server.Drain))
            return undrain;

        var checks = new NewChecks(before);
        var reversal = Reversal.OfReturn(before.Status, _name);
        return new(_name)
        {
            WholeChange = undrain.Change,
            Withdrawal = now => reversal.HasNewerRival(now) ? TakenOutAgain() : null,
            WaitsFor = now => FirstOf(now, one => checks.UntilPassed(ClusterView.Of(now), one)),
            ThroughWithin = StartsWithin,
            Afterwards = (_, hasFailed) => hasFailed ? null : undrain,
        };
    }

    private ActionPlan Undrain() => new(_name)
    {
        Why = $"{_name} is back in service",
        Change = topology => ServiceEdits.Undrain(topology, ServersIn(topology).Select(one => one.Name)),
        Withdrawal = now => ServersIn(now.Topology).Any(one => one.Server.Drain) ? TakenOutAgain() : null,
        WaitsFor = now => WaitsForTables(now, DrainProgress.UntilUsed),
        Findings = now => DrainProgress.Reached(ClusterView.Of(now), _name, ServersIn(now.Topology)),
        Unmet = now => DrainProgress.Unused(ClusterView.Of(now), ServersIn(now.Topology)),
    };

    private Sentence TakenOutAgain() => $"{_name} was taken out of service again.";

    private List<ServiceServer> ServersIn(ClusterTopology topology) =>
        [.. ServiceServer.All(topology).Where(one => machine.Has(one.Server))];

    private Sentence? FirstOf(ClusterStatus now, Func<ServiceServer, Sentence?> ask) =>
        ServersIn(now.Topology).Select(ask).FirstOrDefault(said => said is not null);

    private Sentence? WaitsForTables(ClusterStatus now, Func<ClusterView, ServiceServer, Sentence?> progress)
    {
        var view = ClusterView.Of(now);
        return ActionPlanner.Unapplied(now) ?? FirstOf(now, one => DrainProgress.UntilSeen(view, one) ?? progress(view, one));
    }

    /// <summary>A machine with two addresses, such as one for IPv6, counts as two. Only a shared name hints at that.</summary>
    private Sentence? ServingNamesake(ClusterTopology topology)
    {
        var machines = ServerMachines.Of(topology);
        var names = machine.Servers.Select(server => server.Name).OfType<string>();
        if (names.SelectMany(machines.Called).FirstOrDefault(other => !other.IsDrained) is not { } namesake)
            return null;
        return $"{_name} gets no connections, but {namesake.Name} has the same name and is in service. "
            + $"If both are one machine, take that out too before you switch it off.";
    }

    private Sentence? EarlierDrains()
    {
        var drained = ServersIn(Topology).Where(one => one.Server.Drain).Select(one => one.Service.Name).ToList();
        if (drained.Count == 0 || machine.IsDrained)
            return null;
        return $"{_name} is drained in {NameList.Of(drained)} already. Its return ends that drain too.";
    }
}
