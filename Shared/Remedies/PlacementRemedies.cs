using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Shared.Remedies.ProblemRemedies;

namespace ClusterPortal.Shared.Remedies;

/// <summary>The ways out that the coordinator reports for a waiting group.</summary>
internal static class PlacementRemedies
{
    public static Sentence For(RemedyReport remedy, string waitingGroup)
    {
        var (node, name) = (remedy.Node ?? "", remedy.Group ?? waitingGroup);
        return remedy.Action switch
        {
            OperationKind.ConfirmFenced => ConfirmFenced(node),
            OperationKind.Cleanup => CleanUp(name, node),
            OperationKind.Online or StandbyCause.Declared or StandbyCause.Dismissed or StandbyCause.OutOfService =>
                StandbyCause.Remedy(remedy.Action, node),
            OperationKind.EndMaintenance => EndMaintenance(node),
            "enroll" => EnrolAgain(node),
            "stop-copy" => StopCopy(name, node),
            "power-on" => BringBack(node),
            "drbd-accept-copy" => $"If the current data is gone for good, run \"clusterportal-agent drbd-accept-copy {name}\" on {node}. "
                + $"The writes that it lacks are lost.",
            "votes" when remedy.Count <= 0 => CheckQuorum, // old snapshots have no count
            "votes" => remedy.Count == 1 ? (Sentence)$"1 more vote is needed." : $"{remedy.Count} more votes are needed.",
            "restore-gateway" => $"restore the connection from {node} to the ping group {name}, or correct its addresses",
            "fix-condition" or "fix-host" => FixCondition(node),
            "start-group" => StartGroup(name),
            "allow-node" => AllowNode(node),
            "enable" => EnableGroup,
            var other => SeeGuide(other),
        };
    }

    public static Sentence AwaitRetry(string node) => $"Fix the cause on {node}. The cluster tries again by itself.";

    /// <summary>For a list that already offers to bring the node back, or where the node has been removed.</summary>
    public static Sentence ConfirmOff(string node) => $"If you have checked that {node} is powered off, confirm that.";
}
