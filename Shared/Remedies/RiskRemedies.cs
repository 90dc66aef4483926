using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Remedies;

/// <summary>Why a group would not survive a failure, and what to do about it.</summary>
public static class RiskRemedies
{
    public static Sentence Condition(string? condition, string node) => $"{condition} fails on {node}, so it cannot take over. Fix that.";

    public static Sentence Constraint(string node) =>
        $"A constraint keeps it from {node}. Relax the constraint, or let the other group fail over too.";

    public static Sentence Failed(string node) => $"The group has failed on {node}. Fix the cause and clear its fail count.";

    public static Sentence FenceDeviceDown(string node, string devices) =>
        $"The fence device of {node} ({devices}) fails its check. Repair it, or add a second device.";

    public static Sentence LastStandby => $"Add a standby, or bring back or rebuild one that does not replicate.";

    public static Sentence LastRealServer => $"Add a real server on another machine, or bring back one that is down or drained.";

    public static Sentence Maintenance(string node) => $"{node} is in maintenance, so nothing moves to or from it. End the maintenance.";

    public static Sentence NoFencing(string node) =>
        $"Nothing can prove that {node} is off. Add a fence device, use a watchdog (with three voters), or set takeover to timeout "
        + $"if two copies do no harm.";

    public static Sentence NoOtherNode => $"No other node may run it. Allow another node in the group's preferences or the nodes' roles.";

    public static Sentence NoQuorum => $"The other nodes would have no quorum. Add a voting node or a witness.";

    public static Sentence NodeMissing(string nodes) =>
        $"The cluster is already without {nodes}. Bring back the missing nodes or their heartbeat paths.";

    public static Sentence OneNode => $"The cluster has only one node. Add more nodes.";

    public static Sentence Other => $"Simulate this failure on the What if page to see why no node takes over.";

    public static Sentence PartialPath(string nodes) =>
        $"No other path is configured for {nodes}. Add one, unless clients depend on the same network anyway.";

    public static Sentence PathDown(string paths) =>
        $"The other paths ({paths}) do not connect all nodes. Repair them, or add another path.";

    public static Sentence QuorumPending(string nodes) =>
        $"Majority quorum takes effect when every node has joined. Install or start the agent on {nodes}.";

    public static Sentence SameInterface(string? device) =>
        $"All heartbeat paths use {device}. Add a path on another interface and switch.";

    public static Sentence SinglePath => $"It is the only heartbeat path. Add a second path on another interface and switch.";

    public static Sentence LastDirector => $"No other director announces the group. Add one, or bring back one that is missing.";

    public static Sentence Leader =>
        $"The group follows a leader, and starts again when other software elects a new one. Test that election.";

    public static Sentence LongLease => $"Keep the node running until the warning long-lease has ended.";

    public static Sentence SingleRouter => $"Peer with a second router, or repair the sessions that are down.";

    public static Sentence DeliveryFailed(string node) => ProblemRemedies.FixDelivery(node);

    public static Sentence Standby(string node) => $"{node} is on standby and cannot take over. Bring it online.";

    public static Sentence Unmanaged => $"An unmanaged group does not fail over. Let the cluster manage it again.";

    public static Sentence Pinned => ProblemRemedies.Release;
}
