using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Shared.Contracts.ProblemCode;

namespace ClusterPortal.Server.Tests.Remedies;

/// <param name="Story">Leads to the problem; see <see cref="TroubledCluster"/>.</param>
/// <param name="Steps">
/// Each is "pattern => what the operator does". The pattern must occur in the remedy that is printed at that point, with ' for a double
/// quote. The commands and names that it captures are $1, $2 and so on.
/// </param>
internal sealed record RemedyCase(string Code, string Cause, string Story, params string[] Steps);

/// <summary>The ways into each problem and out of it.</summary>
internal static class RemedyCases
{
    public const string Vip = "192.0.2.1";
    public const string Typo = $"{Web} | no machine has an interface eht0 | revise: group web of {Vip}, 192.0.2.2 via eht0 | after 2 s";
    public const string Service = $"3 nodes | group web of {Vip}, service app | start";

    private const string Trio = $"3 nodes | group web of {Vip}";
    private const string Web = $"{Trio} | start";
    private const string Single = $"{Trio} | web runs only on host1 | start";
    private const string Clones = $"{Web} | revise: group apis of clone api; group workers of clone worker; workers runs after apis";
    private const string Pair = $"2 nodes | quorum as two nodes | two halves may run | group web of {Vip} | start";
    private const string Balanced = $"{Trio}, table lvs | start | http has the server 10.0.0.1 | after 1 s";
    private const string Dismissal = "clusterportal delete agent host2 | after 1 s | power off host2 | after 5 s | power on host2";
    private const string RetiredKey = $"{Pair} | power off host1 | after 5 s | the portal adds a key | the portal has the new key used"
        + " | the portal retires the old keys | the keys reach host2 | power on host1";

    private const string LastToRemember = $"{Web} | host1 writes a permanent attribute | after 1 s | power off host3 | after 5 s"
        + " | host1 writes a permanent attribute | after 1 s | power off host1, host2 | lose the disk of host2 | power on host2, host3"
        + " | after 40 s | revise on host2 alone: remove host1 | the revision reaches host3";

    private const string Run = "(?:Run|Command): (.*) => $1";
    private const string Enrol = "'(clusterportal create .*?)' => $1";

    public static IReadOnlyList<RemedyCase> All { get; } =
    [
        new(WaitingForAgents, "new",
            $"{Trio} | clusterportal delete agent host1 | clusterportal delete agent host2 | clusterportal delete agent host3", Enrol),
        new(NoAgent, "new", $"{Trio} | clusterportal delete agent host3 | power on host1, host2", Enrol),
        new(ClusterSilent, "off", $"{Web} | power off host1, host2, host3", "the nodes are up => power on host1, host2, host3"),
        new(NoQuorum, "off", $"{Web} | power off host2, host3", "missing nodes back: (host2, host3) => power on $1"),
        new(NoQuorum, "cut", $"{Web} | cut host1 from host2, host3 | cut host2 from host3",
            "No node hears any other => heal the network"),
        new(NoQuorum, "gone for good", $"{Web} | power off host2, host3",
            "gone for good, switch them off and run '(.*?)' on one remaining node => host1 runs $1"),
        new(NoQuorum, "removed, and gone for good", $"{Web} | power off host2, host3 | revise on host1 alone: remove host2; remove host3",
            "off for good, run '(.*?)' on one of (host.) => $2 runs $1"),
        new(NoQuorum, "removed at once",
            $"{Web} | kill the agent on host2, host3 | after 5 s | revise on host1 alone: remove host2; remove host3",
            "roll the removal back => roll back",
            "missing nodes back: (host2, host3) => the revision reaches $1 | start the agent on $1"),
        new(NoQuorum, "ping", $"2 nodes | quorum by ping | group web of {Vip} | start | power off host2 | host1 loses the gateway",
            "Restore the connection to the ping group gateway => host1 reaches 1 ping groups"),
        new(DeliveryFailed, "standby", $"{Trio} | web has a probe port | start | web cannot be delivered to host2",
            "probe port on (host2) => web is delivered to $1 again"),
        new(QuorumTwice, "cut", $"{Pair} | cut host1 from host2", "Restore the heartbeats => heal the network"),
        new(AddressTwice, "link", $"{Pair} | cut host1 from host2", "Restore the link => heal the network"),
        new(AddressTwice, "standby", $"{Pair} | cut host1 from host2", "put one of them in standby => clusterportal standby host2"),
        new(GroupTwice, "link",
            "2 nodes | quorum as two nodes | two halves may run | group web of service app | web is taken over by timeout"
            + " | start | cut host1 from host2", "Restore the link => heal the network"),
        new(NoCoordinator, "disk",
            $"{Trio} | web runs only on host2 | start | the disk of host2 fails | kill the agent on host3 | start the agent on host3",
            "Check the disk => the disk of host2 works again"),
        new(PreviousQuorumRule, "new voter",
            $"3 nodes | quorum as two nodes | group web of {Vip} | power on host1, host2 | after 20 s | revise: quorum by majority",
            "start the agent on (host.) => power on $1"),
        new(NodeLost, "off", $"{Web} | power off host1", "that (host.) and its agent are running => power on $1"),
        new(NodeLost, "revoked", $"{Web} | power off host3 | clusterportal delete agent host3",
            "If (host.) has left for good, remove it => revise: remove $1"),
        new(NodePartitioned, "cut", $"{Web} | cut host1 from host2, host3", "Restore the heartbeats => heal the network"),
        new(NodeStandby, "operator", $"{Web} | standby host1", Run),
        new(NodeStandby, "declared", $"{Web} | revise: host1 is declared standby",
            "standby of (host.) off in the topology => undeclare the standby of $1"),
        new(NodeStandby, "dismissed", $"{Web} | {Dismissal}", Enrol),
        new(NodeMaintenance, "operator", $"{Web} | clusterportal maintenance host2", Run),
        new(AgentAway, "unreachable", $"{Web} | host2 loses the portal",
            "'clusterportal-agent status' on (host.) => $1 reaches the portal"),
        new(AgentAway, "revoked", $"{Web} | clusterportal delete agent host1", Enrol),
        new(RevisionBehind, "rejected", $"{Web} | revise on host2 alone: web has stickiness 5",
            "upgrade the agent => the revision reaches host1, host3"),
        new(RevisionBehind, "restore, undone", $"{Web} | revise on host2 alone: web has stickiness 5 | a restore forgets the rollout",
            "To undo the rollout, run '(.*?)' => $1"),
        new(RevisionBehind, "restore, finished", $"{Web} | revise on host2 alone: web has stickiness 5 | a restore forgets the rollout",
            "save any change => save a change"),
        new(PingLost, "gateway", $"{Web} | host2 loses the gateway",
            "connection from (host.) to its ping groups => $1 reaches 0 ping groups"),
        new(PathDown, "cut", $"{Web} | cut path 2 between host1 and host2", "cable, switch and interface => heal the network"),
        new(GroupDown, "standby", $"{Single} | standby host1", Run),
        new(GroupDown, "declared standby", $"{Single} | revise: host1 is declared standby",
            "standby of (host.) off in the topology => undeclare the standby of $1"),
        new(GroupDown, "dismissed", $"{Trio} | web runs only on host2 | start | {Dismissal}", Enrol),
        new(GroupDown, "lost", $"{Single} | power off host1", "Bring (host.) back => power on $1"),
        new(GroupDown, "not allowed", $"{Single} | power off host1", "Allow (host.) in the => revise: web runs only on $1"),
        new(GroupDown, "maintenance", $"{Single} | standby host1 | after 1 s | clusterportal maintenance host1 | online host1", Run),
        new(GroupDown, "condition", $"{Single} | the condition of web fails on host1",
            "failing condition on (host.) => the condition of web passes on $1"),
        new(GroupDown, "start fails", $"{Single} | {Vip} cannot start on host1 | restart web",
            $"Fix the cause on (host.) => {Vip} can start on $1"),
        new(GroupDown, "stopped by failure", $"{Service} | revise: when app fails: stop | after 1 s | app fails on host1", Run),
        new(GroupDown, "dependency", $"{Web} | revise: group db of 192.0.2.2; db is disabled; web runs after db",
            "Get the group (.+?) running => revise: $1 is enabled"),
        new(GroupDown, "no common node", $"{Clones}; apis runs only on host1; workers runs only on host3",
            "Change its preferences => revise: workers runs only on host1"),
        new(GroupDown, "clone's dependency", $"{Clones}; apis is disabled", "Get the group (.+?) running => revise: $1 is enabled"),
        new(GroupBlocked, "confirmed", $"{Service} | power off host1", Run),
        new(GroupBlocked, "back", $"{Service} | power off host1", "Bring (host.) back => power on $1"),
        new(GroupBlocked, "removed", $"{Service} | power off host1 | after 5 s | revise: remove host1", Run),
        new(GroupBlocked, "stop fails", $"{Service} | app cannot stop on host1 | standby host1",
            "Fix the cause on (host.).*Command: (.*) => app can stop on $1 | $2"),
        new(GroupFailed, "monitor", $"{Service} | app fails on host1", Run),
        new(GroupIncomplete, "fixed",
            $"{Service} | extra cannot start on host1 | revise: group web of {Vip}, service app, service extra",
            "Fix the cause => extra can start on host1"),
        new(GroupIncomplete, "rolled back",
            $"{Service} | extra cannot start on host1 | revise: group web of {Vip}, service app, service extra",
            "roll the change back => roll back"),
        new(GroupIncomplete, "after a failover", $"{Typo} | power off host1", "roll the change back => roll back"),
        new(GroupPinned, "move", $"{Web} | move web to host2", Run),
        new(CloneIncomplete, "slow",
            $"{Trio} | group all of clone cache | start | standby host2 | after 1 s | a start of cache takes 18 s | online host2",
            "^Wait => after 10 s"),
        new(AddressNowhere, "maintenance", $"{Web} | revise: host1 is in maintenance | revise: group web of {Vip}, 192.0.2.2", Run),
        new(AddressNowhere, "typo", Typo, $"Check the interface => revise: group web of {Vip}, 192.0.2.2"),
        new(ConditionFailed, "script", $"{Web} | the condition of web fails on host2",
            "failing condition on (host.) => the condition of web passes on $1"),
        new(NoStandby, "standby", $"{Pair} | standby host2", "Make (host.) available => clusterportal online $1"),
        new(ServiceDead, "drained", $"{Balanced} | clusterportal drain http 10.0.0.1:80", Run),
        new(ServiceDead, "checks fail", $"{Balanced} | the server stops", "Start the service => the server starts"),
        new(ServiceDead, "no director", $"{Trio} | start | http has the server 10.0.0.1 | after 1 s",
            "or remove the service => http is removed"),
        new(ServerDown, "stopped", $"{Balanced} | the server stops", "Start the service => the server starts"),
        new(ServersUnreachable, "route", $"{Balanced} | host2 has no route", "the route from (host.) to => $1 has a route"),
        new(FewerDirectors, "standby", $"{Trio} | web is routed | web is active-active | start | standby host2",
            "Make (host.) available => clusterportal online $1"),
        new(NodeWarning.Dismissed, "retired key", RetiredKey, "enrol it again => the keys reach host1"),
        new(NodeWarning.FormerNode, "retired key", RetiredKey, "Stop or uninstall the agent => stop the agent on host1"),
        new(NodeWarning.RecordsUnconfirmed, "back", LastToRemember,
            "Roll the change back, start the absent nodes, and repeat => roll back | power on host1 | the revision reaches host1"
            + " | after 15 s | revise: remove host1 | after 15 s | power off host1 | host2 reads the attributes | after 1 s"),
        new(NodeWarning.RecordsUnconfirmed, "gone for good", LastToRemember,
            "off for good, run '(.*?)' on one remaining node => host2 runs $1 | after 15 s"),
        new(LastVote, "one link", $"{Web} | cut host2 from host3 | after 10 s", "Restore the heartbeats => heal the network"),
        new(NodeWarning.UnorderedCopy, "by hand", $"{Service} | app is started by hand on host2 | after 60 s",
            "stop the other => app ends on host2"),
        new(NodeWarning.CopyAdopted, "by hand",
            "3 nodes | group web of vm guest | start | guest ends on host1 | guest is started by hand on host3 | guest fails on host1",
            Run),
        new(NodeWarning.EditDeferred, "applied",
            $"{Service} | revise: host1 is in maintenance | revise: group web of {Vip}, service other",
            "end the node.s maintenance => clusterportal end-maintenance host1"),
        new(NodeWarning.EditDeferred, "rolled back",
            $"{Service} | revise: host1 is in maintenance | revise: group web of {Vip}, service other", "A rollback => roll back"),
        new(NodeWarning.LongLease, "rolled back", $"{Web} | revise: deadtime 60 s | after 2 s | revise: deadtime 2 s | after 1 s",
            "^Wait => after 50 s"),
        new(NodeWarning.FailoverDelayed, "wait",
            $"{Web} | revise: deadtime 60 s | after 2 s | revise: deadtime 2 s | after 1 s | power off host1", "[Ww]ait => after 50 s"),
        new(NodeWarning.FailoverDelayed, "back",
            $"{Web} | revise: deadtime 60 s | after 2 s | revise: deadtime 2 s | after 1 s | cut host1 from host2, host3",
            "Bring that node back => heal the network"),
        new(NodeWarning.StateUnwritable, "disk",
            $"{Web} | the disk of host2 fails | kill the agent on host3 | start the agent on host3",
            "Repair the disk => the disk of host2 works again"),
    ];

    /// <summary>The codes that the simulator cannot produce, by what it lacks.</summary>
    public static IReadOnlyList<(string Lacks, string[] Codes)> NotSimulated { get; } =
    [
        ("the portal's database and connections", [RevisionUnknown, NodeWarning.Cloned, NodeWarning.ReportTrimmed]),
        ("a predecessor to observe", [Observing, NodeObserving, CannotTakeOver, FilesDiffer]),
        ("preflight checks, ping results and tests of fence devices", [HostUnready, PingGroupDown, FenceDeviceDown]),
        ("client tests", [NotServed, PartlyServed, LinkSilent, RoutesDiffer]),
        ("the monitors' details and history", [ResourceImpaired, NodeWarning.Flapping]),
        ("health checks with times and certificates", [ServerLost, TablesDiffer, CertificateExpired]),
        ("conditions that are health checks", [NodeUnchecked]),
        ("the kernel's IPVS",
            [TableDrift, TableRefused, NotBalanced, SyncUnheard, NodeWarning.NoIpvs, NodeWarning.Forwarding, NodeWarning.Sync]),
        ("a routing daemon", [RoutingDown, PeeringDown, PeeringUnknown, NotAnnounced, StrayRoute, NodeWarning.GracefulRestart]),
        ("OCF agents", [NodeWarning.ToolRefused]),
        ("a database; build/ledger follows these remedies",
            [NodeWarning.CopyBehind, NodeWarning.CopyNeedsRebuild, NodeWarning.NoCurrentCopy, NodeWarning.CannotCommit]),
        ("a database's own settings", [NotSynchronous, LastCopy]),
        ("the portal's tokens, certificate and PostgreSQL", [PortalUpkeep]),
        ("the recipients of alerts", [NodeWarning.AlertUndelivered]),
        ("the releases of its agents", [AgentTooOld, ManualFailover]),
        ("a cloud", [NotAttached, AttachUnknown, ProbePortClosed]),
        ("the host code that reads DRBD and warns of it",
            [NodeWarning.ReplicaFrozen, NodeWarning.ReplicaLost, NodeWarning.ReplicaSplit, NodeWarning.ReplicaDegraded]),
        ("the host code that watches sockets, addresses and the filter",
        [
            NodeWarning.NoGate, NodeWarning.GateRefused, NodeWarning.GateShared,
            NodeWarning.PathUnusable, NodeWarning.PathsShareWire, NodeWarning.Drill,
            NodeWarning.DuplicateAddress, NodeWarning.ForeignAddress, NodeWarning.NoCarrier, NodeWarning.RouteShadowed,
            NodeWarning.PeerUnheard, NodeWarning.OtherCluster,
        ]),
        ("the agent's start-up, threads and files",
        [
            NodeWarning.NoKeys, NodeWarning.NoRevision, NodeWarning.NotInTopology, NodeWarning.LeftOver, NodeWarning.LoopLate,
            NodeWarning.WatchdogRefused, NodeWarning.BadSetting, NodeWarning.DiskRefuses, NodeWarning.DiskLow,
            NodeWarning.StandbyNotStored, NodeWarning.StateDamaged, NodeWarning.RevisionReplaced, NodeWarning.FileNotApplied,
            NodeWarning.CannotFork,
        ]),
    ];
}
