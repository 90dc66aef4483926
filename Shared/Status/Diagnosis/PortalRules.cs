using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Problems between the portal and the agents: who does not report, and who runs another revision.</summary>
internal static class PortalRules
{
    public static IEnumerable<Finding> UnknownRevisions(ClusterView view)
    {
        List<UnknownRevision> unknown =
        [
            .. view.Status.UnknownRevisions ?? [],
            .. view.Reports.Where(r => RevisionMatch.IsUnknown(view.Status, r)).Select(r => new UnknownRevision(r.Node, r.RevisionNumber)),
        ];
        if (unknown.Count == 0)
            yield break;
        var (nodes, revision) = (unknown.Select(u => u.Node).Distinct(StringComparer.Ordinal).ToList(), unknown.Max(u => u.Number));
        yield return new(ProblemCode.RevisionUnknown, Critical, SubjectKind.Cluster, "",
            view.Status.SeenFrom is null ? (Sentence)$"Revision {revision} on {Names(nodes)} is not in the portal's database."
                : $"The nodes have different topologies as revision {revision}.",
            view.Status.SeenFrom is null ? ProblemRemedies.RecoverRevision : ProblemRemedies.ApplyOneTopology)
        { Nodes = nodes, Data = [("revision", Number(revision))] };
    }

    public static Finding Silence(ClusterView view) => view.Status.Nodes.Any(node => !HasNoAgent(node))
        ? new(ProblemCode.ClusterSilent, Warning, SubjectKind.Cluster, "",
            $"No agent reports to the portal, so the state of the cluster is unknown.",
            ProblemRemedies.CheckPortalLink)
        {
            Since = view.Status.Nodes.Max(node => node.ReportedAt),
            Suspects = view.Status.Nodes.SelectMany(node => Keys(node.Name, ProblemCode.AgentTooOld)),
        }
        : new(ProblemCode.WaitingForAgents, Warning, SubjectKind.Cluster, "", $"No node has an agent yet.",
            ProblemRemedies.InstallAgents(view.Status.Nodes is [var first, ..] ? first.Name : ""));

    public static IEnumerable<Finding> TooOldAgents(ClusterView view) =>
        from node in view.Status.Nodes
        let version = TooOldVersion(view, node)
        where version is not null
        select new Finding(ProblemCode.AgentTooOld, Warning, SubjectKind.Node, node.Name,
            PreviousRelease.Refusal(node.Name, version), ProblemRemedies.InstallPreviousRelease(node.Name));

    public static IEnumerable<Finding> Agents(ClusterView view)
    {
        var (status, members) = (view.Status, NodeRules.Partition(view));
        foreach (var node in status.Nodes.Where(node => TooOldVersion(view, node) is null))
        {
            if (HasNoAgent(node))
            {
                yield return new(ProblemCode.NoAgent, Warning, SubjectKind.Node, node.Name,
                    $"No agent is enrolled on {node.Name}.", ProblemRemedies.InstallAgent(node.Name));
            }
            else if (!view.IsReporting(node.Name) && members.Contains(node.Name) && !view.IsUnresponsive(node.Name))
            {
                yield return status.SeenFrom is { } asker ? Unanswered(node.Name, asker)
                    : new(ProblemCode.AgentAway, Warning, SubjectKind.Node, node.Name,
                    node.Enrolled ? (Sentence)$"{node.Name} is a member of the cluster, but its agent does not report to the portal."
                        : $"{node.Name} is still a member of the cluster, but its agent has been revoked.",
                    node.Enrolled ? ProblemRemedies.AskAgent(node.Name) : ProblemRemedies.EnrolAgain(node.Name))
                    { Since = node.ReportedAt };
            }
            else if (view.ReportOf(node.Name) is { } report && report.RevisionNumber < status.Cluster.Revision)
            {
                yield return Behind(status, node.Name);
            }
        }
    }

    /// <summary>What only ends soon is no fault of the cluster. As a warning it would fail the scripts that check the verdict.</summary>
    public static IEnumerable<Finding> Upkeep(ClusterView view)
    {
        foreach (var item in view.Status.Upkeep ?? [])
        {
            var end = item.EndsAt?.UtcDateTime.ToString("yyyy-MM-dd HH:mm", System.Globalization.CultureInfo.InvariantCulture);
            if (item.Kind == UpkeepItem.Token)
                yield return Of(item, $"API token {item.Name} is in use, but valid only until {end} UTC.", ProblemRemedies.ReplaceToken);
            if (item.Kind == UpkeepItem.Certificate)
                yield return Of(item, $"The portal's certificate is valid only until {end} UTC.", ProblemRemedies.RenewPortalCertificate);
            if (item.Kind == UpkeepItem.Recipient)
                yield return Unreached(item.Name);
            if (item.Kind == UpkeepItem.Database)
            {
                yield return Of(item, $"PostgreSQL {item.Name} is installed, but the portal's database still needs an older version.",
                    ProblemRemedies.UpgradeDatabase);
            }
        }

        static Finding Of(UpkeepItem item, Sentence message, Sentence remedy) =>
            new(ProblemCode.PortalUpkeep, Info, SubjectKind.Cluster, "", message, remedy) { Item = $"{item.Kind} {item.Name}".TrimEnd() };
    }

    public static bool IsRollingOut(ClusterStatus status) =>
        status.Operations?.Any(o => o is { Kind: OperationKind.Apply, State: OperationState.Running }) == true;

    public static bool HasNoAgent(NodeStatus node) => node is { Enrolled: false, Report: null };

    /// <summary>A portal takes no report from such an agent. Those in its history were current at their time.</summary>
    private static string? TooOldVersion(ClusterView view, NodeStatus node)
    {
        var version = view.Status.SeenFrom is null ? node.RefusedVersion : view.ReportOf(node.Name)?.AgentVersion;
        return PreviousRelease.IsNewerThan(version) ? version : null;
    }

    private static Finding Unreached(string recipientAndError) =>
        new(NodeWarning.AlertUndelivered, Warning, SubjectKind.Cluster, "", $"Alerts do not reach {recipientAndError}",
            WarningDescriptors.Of(NodeWarning.AlertUndelivered).Remedy)
        {
            Item = recipientAndError.Split(": ", 2)[0],
        };

    private static Finding Unanswered(string node, string asker) => new(ProblemCode.AgentAway, Warning, SubjectKind.Node, node,
        $"{node} is a member of the cluster, but does not send its status to {asker}.", ProblemRemedies.AskThere(node));

    private static Finding Behind(ClusterStatus status, string node)
    {
        var behind = new Finding(ProblemCode.RevisionBehind, Warning, SubjectKind.Node, node,
            $"{node} has not applied revision {status.Cluster.Revision} yet.", ProblemRemedies.FindRejection);
        if (IsRollingOut(status))
            return behind with { Severity = Info, Remedy = ProblemRemedies.WaitForRollout };
        return status.StagedFrom is not { } previous ? behind : behind with
        {
            Message = $"{node} lacks revision {status.Cluster.Revision}, because its staged rollout was never finished.",
            Remedy = ProblemRemedies.EndRollout(previous),
        };
    }
}
