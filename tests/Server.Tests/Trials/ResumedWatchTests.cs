using ClusterPortal.Server.Tests.Admission;
using ClusterPortal.Server.Tests.Operations;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Trials;

/// <summary>The portal that has saved a plain change stops before the change does harm.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class ResumedWatchTests(PortalFixture portal) : PlayedCluster(portal)
{
    [Fact]
    public async Task The_next_portal_undoes_it()
    {
        await using var second = await SecondPortal.BesideAsync(Portal);
        await ReportingAsync(second.Portal);
        Agents[0].ReportsUpTo = 1;
        Agents[0].Adjusts = report =>
            report.RevisionNumber == 2 ? report with { Groups = [report.Groups[0] with { State = GroupState.Stopped }] } : report;
        using var admin = second.Portal.Admin();
        admin.DefaultRequestHeaders.Add("If-Match", Portal.Live.Find(Topology.Name)!.Head.ETag);
        using var edited = PortalFixture.Json(Topology with { Groups = [Topology.Groups[0] with { MigrationThreshold = 7 }] });
        (await admin.PutAsync(Route + "/topology", edited)).EnsureSuccessStatusCode();

        await second.DisposeAsync();
        Agents[0].ReportsUpTo = long.MaxValue;

        var status = await Portal.UntilAsync(Topology.Name, s => s.RecentEvents.Any(e => e.Kind == EventKind.RevisionRolledBack));
        Assert.Equal((3, Topology.Groups[0].MigrationThreshold), (status.Cluster.Revision, status.Topology.Groups[0].MigrationThreshold));
    }
}
