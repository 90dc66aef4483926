using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Admission;

/// <summary>
/// An import adds client checks that nobody asked for, and agents before 0.4.0 cannot read them. So that such an agent can still join
/// an imported cluster, the portal removes those checks when it connects. A check that a user has written is never removed.
/// </summary>
public sealed class ImportDowngrade(
    AgentConnections connections, LiveClusters live, RevisionStore revisions, AdmissionService admission, TimeProvider time)
    : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var waiting = connections.All.Where(one => one.Latest.Heard?.Report is { Observations: null, RevisionNumber: 0 })
                .Select(one => one.Agent.ClusterId).Distinct().Select(id => live.Find(id)?.Head).OfType<ClusterHead>();
            try
            {
                foreach (var head in waiting.Where(head => ClientCheck.IsIn(head.Topology)))
                    await DowngradeAsync(head, stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                // The next tick tries again.
            }
        }
    }

    private async Task DowngradeAsync(ClusterHead head, CancellationToken cancellationToken)
    {
        if (await revisions.FindAsync(head.Id, number: 1, cancellationToken) is not { } first
            || !first.Info.Why.StartsWith("imported from ", StringComparison.Ordinal)
            || ChecksOf(head.Topology).Except(ChecksOf(first.Topology)).Any())
            return;
        var plain = OlderAgents.WithoutClientChecks(head.Topology);
        var why = Sentence.Text($"remove the import's client checks, which an agent older than 0.4.0 cannot read");
        await admission.SaveAsync(
            new(new Actor(PortalEvents.Portal, Roles.Admin), head.Name, plain, head.ETag, why), new(Allowance.None), cancellationToken);
    }

    /// <summary>Records compare lists by reference, and an import writes no command.</summary>
    private static IEnumerable<(string Owner, HealthCheck Check)> ChecksOf(ClusterTopology topology) =>
        topology.Groups.Select(g => (g.Name, g.ClientCheck)).Concat(topology.VirtualServices.Select(s => (s.Name, s.ClientCheck)))
            .Where(one => one.ClientCheck is not null).Select(one => (one.Name, one.ClientCheck! with { Command = [] }));
}
