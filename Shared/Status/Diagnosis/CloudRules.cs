using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Groups that run, but whose traffic the cloud may deliver elsewhere.</summary>
internal static class CloudRules
{
    public static IEnumerable<Finding> Of(ClusterView view) =>
        from report in view.Reports
        from cloud in (report.Cloud ?? []).OrderBy(one => one.State != CloudState.Failed)
        where cloud.State != CloudState.Ready && view.Group(cloud.Group) is not null
        select Of(report.Node, cloud, $"{cloud.Detail}") with
        {
            Nodes = [report.Node],
            Data = [("address", cloud.Address), ("waiting", cloud.State == CloudState.Attaching ? WaitReasons.Start : null)],
        };

    private static Finding Of(string node, CloudReport cloud, Sentence detail) => cloud switch
    {
        { Address: null } => new(ProblemCode.ProbePortClosed, Critical, SubjectKind.Group, cloud.Group,
            $"The load balancer cannot find {cloud.Group} on {node}: {detail}", ProblemRemedies.FreeProbePort),
        { State: CloudState.Attaching } => new(ProblemCode.NotAttached, Critical, SubjectKind.Group, cloud.Group,
            $"The cloud is still attaching {cloud.Address} to {node}.", ProblemRemedies.Wait),
        { State: CloudState.Failed } => new(ProblemCode.NotAttached, Critical, SubjectKind.Group, cloud.Group,
            $"{node} cannot attach {cloud.Address}: {detail}", ProblemRemedies.FixAttach(node)),
        _ => new(ProblemCode.AttachUnknown, Warning, SubjectKind.Group, cloud.Group,
            $"{node} cannot check that {cloud.Address} is still attached: {detail}", ProblemRemedies.FixAttach(node)),
    };
}
