using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>A cluster with services, mounts and fence devices, of which one does not answer and one group cannot run.</summary>
internal static class Guarded
{
    private static readonly IReadOnlyList<FenceDevice> Devices =
    [
        new() { Name = "ipmi-master", Agent = "fence_ipmilan", Nodes = ["lvs-master"] },
        new() { Name = "ipmi-backup", Agent = "fence_ipmilan", Nodes = ["lvs-backup"] },
    ];

    public static ClusterStatus Status()
    {
        var healthy = Samples.Healthy();
        var database = new Group { Name = "database", Resources = [new FilesystemResource { Name = "data", Device = "/dev/drbd0", Directory = "/srv/db", FsType = "ext4" }, new SystemdResource { Name = "postgres", Unit = "postgresql.service" }] };
        return healthy with
        {
            Topology = healthy.Topology with { FenceDevices = Devices, Groups = [.. healthy.Topology.Groups, database] },
            Nodes = [.. healthy.Nodes.Select(n => n with { Report = Told(n.Report!) })],
        };
    }

    private static NodeReport Told(NodeReport report) => report with
    {
        Resources = report.Node != "lvs-master" ? [] :
        [
            new() { Resource = "data", Group = "database", State = GroupState.Started, Detail = Sentence.Text($"mounted on {"/srv/db"}"), Since = Samples.Now.AddDays(-2), At = Samples.Now.AddSeconds(-4) },
            new() { Resource = "postgres", Group = "database", State = GroupState.Failed, Detail = "failed (failed)", Since = Samples.Now.AddMinutes(-3), At = Samples.Now.AddSeconds(-2) },
        ],
        FenceDevices = [.. Devices.Where(d => !d.Nodes.Contains(report.Node)).Select(d => new FenceReport(d.Name, d.Name != "ipmi-backup" || report.Node == "web1", d.Name == "ipmi-backup" && report.Node != "web1" ? "monitor: took longer than 20000 ms and was ended" : "", Samples.Now.AddMinutes(-2)))],
        Conditions = !report.Node.StartsWith("lvs", StringComparison.Ordinal) ? [] :
        [
            new()
            {
                Group = "database",
                Name = "replica-current",
                Kind = "script",
                State = report.Node == "lvs-master" ? ConditionState.Passing : ConditionState.Failing,
                Weight = report.Node == "lvs-master" ? 0 : -20,
                Detail = report.Node == "lvs-master" ? "exit status 0" : "exit status 1: 42 s behind",
                Since = Samples.Now.AddMinutes(-7),
            },
        ],
        LoopLateness = [new(0.1, 912_344), new(0.5, 40_213), new(1, 1_204), new(5, 311), new(20, 12), new(null, 1)],
        Placement = [.. report.Placement, .. report.Placement.Select(p => Waiting(p))],
    };

    private static PlacementReport Waiting(PlacementReport other) => new()
    {
        Group = "database",
        WaitingFor = "no-candidate",
        Remedies = [new("cleanup", "lvs-master", "database"), new("online", "lvs-backup")],
        Candidates = [.. other.Candidates.Select(c => c with { Verdict = "ruled-out", Score = null, Reason = c.Node == "lvs-master" ? "failed" : c.Node == "lvs-backup" ? "standby" : "no-role" })],
    };
}
