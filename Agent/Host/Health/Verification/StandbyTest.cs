using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>
/// Before an owner yields a group: would a standby do better? A move cannot help with a fault behind both. For one thread.
/// </summary>
internal sealed class StandbyTest
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, (Instant At, bool Helps)> _results = new(StringComparer.Ordinal);

    /// <summary>It may wait for a check's timeout.</summary>
    public bool MayHelp(ClusterView view, ServedStatus outage, Instant now, CancellationToken end)
    {
        if (_results.TryGetValue(outage.Group, out var last) && now < last.At + Interval)
            return last.Helps;
        var group = view.Group(outage.Group)!;
        var topology = DefaultClientChecks.Add(view.Status.Topology);
        var check = ClientCheck.Of(topology, topology.Groups.First(one => one.Name == group.Name))
            .FirstOrDefault(one => one is { Service: null, Check.Type: CheckType.Negotiate } && one.Address == outage.Address);

        // Only a service that runs on every node can be asked on a standby.
        var isAsked = check is not null && outage.Service is null && group.Enabled.Resources.All(r => r is IpResource or RouteResource);
        var standbys = topology.Nodes.Where(node => ClusterJudge.MayRun(topology, group.Declared, node.Name) && view.IsReporting(node.Name)
            && !group.Owners.Contains(node.Name, StringComparer.Ordinal) && RouteComparison.ReachesClients(view, group, node.Name));
        var helps = !HasNoServer(view, outage) && standbys.Any(node => !isAsked || !Fails(check!, node, topology, end));
        _results[group.Name] = (now, helps);
        return helps;
    }

    /// <summary>A director yields by itself if only it has lost the real servers.</summary>
    private static bool HasNoServer(ClusterView view, ServedStatus outage) =>
        view.Problems.Any(problem => problem.Code == ProblemCode.ServiceDead && problem.Subject == outage.Service);

    /// <summary>No connection proves nothing: the service may bind only the VIP, and the owner's own firewall may be the fault.</summary>
    private static bool Fails(ClientCheck check, Node standby, ClusterTopology topology, CancellationToken end)
    {
        if (standby.Addresses.FirstOrDefault(one => IPAddress.TryParse(one.Address, out _))?.Address is not { } address)
            return false;
        var target = RunningCheck.TargetAt(address, check, topology);
        return CheckRunner.RunAsync(target, negotiate: true, TimeProvider.System, end).GetAwaiter().GetResult()
            is { Ok: false, Failure: TestFailure.Error or TestFailure.NoAnswer };
    }
}
