using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>Says why a group does not run, with the error of its resource.</summary>
internal sealed class FailureWords(HarmBaseline before, ClusterView view)
{
    /// <param name="updated">The reports of the nodes that run the revision.</param>
    public Sentence Of(string group, IEnumerable<NodeReport> updated)
    {
        // A group whose stop has failed may well be serving.
        if (view.Group(group)?.Reports.FirstOrDefault(r => r.Report.State == GroupState.Blocked) is (var node, { } blocked))
            return $"{group} cannot be stopped on {node}: {Sentence.Reported(blocked.Error)}";
        if (Failure(group, updated) is not { } failure)
            return $"{group} is not running on any node";
        if (view.OwnerOf(group) is null)
            return $"{group} is not running on any node; its resource {failure.Resource} failed on {failure.Node} ({failure.Error})";
        return $"the resource {failure.Resource} of {group} failed on {failure.Node} ({failure.Error})";
    }

    /// <summary>The newest since the rollout began. The rollback may remove the resource, and its error with it.</summary>
    private (string Node, string Resource, Sentence Error)? Failure(string name, IEnumerable<NodeReport> reports) => (
        from report in reports
        from state in report.Groups
        where state.Group == name
        // A failed start is counted only after the stop that follows it.
        let last = report.ResourceFailures?.Where(f => f.Group == name && report.At - f.Since <= view.Status.At - before.StartedAt)
            .MaxBy(f => f.Since)
        let resource = last?.Resource ?? state.FailedResource
        let error = last?.Detail ?? state.Error
        where resource is not null && error is not null
        orderby last?.Since descending
        select ((string, string, Sentence)?)(report.Node, resource, Sentence.Reported(error))).FirstOrDefault();
}
