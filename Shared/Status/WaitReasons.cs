using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>Values of <see cref="PlacementReport.WaitingFor"/>. docs/problems.md is made from the comments.</summary>
public static class WaitReasons
{
    /// <summary>It waits for missing votes, or with the policy <c>ping</c> the ping group.</summary>
    public const string Quorum = "quorum";

    /// <summary>It waits for an eligible node, or for the lost node that has the only current copy of its DRBD resource.</summary>
    public const string NoCandidate = "no-candidate";

    /// <summary>It waits for an operator, after a failed stop or with <c>onFail: block</c>.</summary>
    public const string Cleanup = "cleanup";

    /// <summary>
    /// It waits for proof that an unresponsive or stuck node is off, from a <see href="fencing.md">fence device</see>
    /// or from <c>confirm-fenced</c>.
    /// </summary>
    public const string Fencing = "fencing";

    /// <summary>It waits for an operator to stop an <see href="placement.md#unordered-copies">unordered copy</see>.</summary>
    public const string Copy = "copy";

    /// <summary>It waits for the <see href="fencing.md#watchdog">watchdog</see> to reset an unresponsive node.</summary>
    public const string Watchdog = "watchdog";

    /// <summary>
    /// It waits for the lease of an unresponsive node to expire: deadtime, or initdead after a cold start.
    /// <c>waitRemainingMs</c> is the time left.
    /// </summary>
    public const string LeaseGrants = "promises";

    /// <summary>It waits for the end of a node's maintenance.</summary>
    public const string Maintenance = "maintenance";

    /// <summary>It waits for a member to report what it runs, or the result of its probe.</summary>
    public const string Reports = "reports";

    /// <summary>It waits for a node whose revision defines the group differently, or does not name this node yet.</summary>
    public const string Revision = "revision";

    /// <summary>It waits for the result of a condition, or for something that an appended resource needs on the owner.</summary>
    public const string Conditions = "conditions";

    /// <summary>
    /// It waits for the lone node of a <c>two-node</c> or <c>ping</c> cluster to
    /// <see href="quorum.md#a-node-that-was-cut-off">get its links back, and to listen</see> for the owner.
    /// </summary>
    public const string Link = "link";

    /// <summary>It waits for its start, which is in progress.</summary>
    public const string Start = "start";

    /// <summary>It waits for its stop on another node, which is in progress.</summary>
    public const string StopElsewhere = "stop-elsewhere";

    /// <summary>It waits for a <see href="guides/virtual-machine.md#live-migration">live migration</see> to that node.</summary>
    public const string Migration = "migration";

    /// <summary>It waits for a group that it depends on to start.</summary>
    public const string Dependency = "dependency";

    /// <summary>It waits for the groups that depend on it to stop.</summary>
    public const string Dependents = "dependents";

    /// <summary>It waits until the group that it is <c>apart</c> from has left the node.</summary>
    public const string Apart = "apart";

    /// <summary>Time alone may never end the wait.</summary>
    public static bool NeedsOperator(string? reason) => reason is Cleanup or Fencing or Maintenance or Copy;

    /// <summary>Fencing ends a wait by itself, until the coordinator names a remedy: there is no device, or it has failed.</summary>
    public static bool WaitsForOperator(PlacementReport? plan) =>
        NeedsOperator(plan?.WaitingFor) && plan is not { WaitingFor: Fencing, Remedies: [] };
}
