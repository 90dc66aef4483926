namespace ClusterPortal.Shared.Contracts;

/// <summary>Values of <see cref="ClusterProblem.Code"/>. docs/problems.md is made from the comments.</summary>
public static class ProblemCode
{
    /// <summary>
    /// No reporting node has quorum. A permanent loss needs a
    /// <see href="guides/backup.md#recover-from-a-permanent-loss-of-quorum">recovery</see>.
    /// </summary>
    /// <manual severity="critical" subject="cluster" details="quorum.md#without-quorum"/>
    public const string NoQuorum = "no-quorum";

    /// <summary>Two partitions have quorum, which the policies <c>two-node</c> and <c>ping</c> allow.</summary>
    /// <manual severity="critical" subject="cluster" details="quorum.md#quorum-policy"/>
    public const string QuorumTwice = "quorum-twice";

    /// <summary>The nodes have quorum but one holds up the next view, so nothing fails over. A warning for the first 3 s.</summary>
    /// <manual severity="critical" subject="cluster" details="quorum.md#heartbeat-paths"/>
    public const string NoCoordinator = "no-coordinator";

    /// <summary>
    /// Nodes run a revision that the portal's database lacks. In a node's own <c>status</c>: two topologies have one number.
    /// </summary>
    /// <manual severity="critical" subject="cluster" details="guides/backup.md#restore-the-portal"/>
    public const string RevisionUnknown = "revision-unknown";

    /// <summary>Agents are enrolled, but none reports.</summary>
    /// <manual severity="warning" subject="cluster" details="agent.md#while-the-portal-is-down"/>
    public const string ClusterSilent = "cluster-silent";

    /// <summary>No agent is enrolled, or a new cluster still lacks some.</summary>
    /// <manual severity="warning" subject="cluster" details="tutorial.md#3-install-the-agents"/>
    public const string WaitingForAgents = "waiting-for-agents";

    /// <summary>
    /// The agents change nothing until you <see href="guides/migration.md">take over</see>. It is only info while a
    /// <see href="guides/watch.md">watched</see> cluster is complete and each VIP has one owner.
    /// </summary>
    /// <manual severity="warning" subject="cluster"/>
    public const string Observing = "observing";

    /// <summary>
    /// The agents observe, and the previous software does not run on this node, or keepalived is in the state FAULT, has a failed script,
    /// or is in an unknown state.
    /// </summary>
    /// <manual severity="warning" subject="node" details="guides/migration.md#watch-the-old-cluster"/>
    public const string CannotTakeOver = "cannot-take-over";

    /// <summary>The agents observe, and the <c>nodes</c> have different values for a setting of keepalived that must be equal.</summary>
    /// <manual severity="warning" subject="cluster" details="guides/migration.md#watch-the-old-cluster"/>
    public const string FilesDiffer = "files-differ";

    /// <summary>A new quorum rule waits for missing nodes. It is a warning if the old rule allows split-brain.</summary>
    /// <manual severity="warning, info" subject="cluster" details="quorum.md#quorum-policy"/>
    public const string PreviousQuorumRule = "previous-quorum-rule";

    /// <summary>
    /// It reports to the portal, but is outside the partition that has quorum or is closest to it. A warning if it runs nothing and the
    /// others have quorum.
    /// </summary>
    /// <manual severity="critical" subject="node" details="quorum.md#a-node-that-was-cut-off"/>
    public const string NodePartitioned = "node-partitioned";

    /// <summary>It sends no heartbeats and does not report, or has left because of its disk.</summary>
    /// <manual severity="warning" subject="node" details="placement.md#when-a-node-is-unresponsive"/>
    public const string NodeLost = "node-lost";

    /// <summary>Its agent only observes, while the others run the cluster.</summary>
    /// <manual severity="warning" subject="node" details="guides/migration.md"/>
    public const string NodeObserving = "node-observing";

    /// <summary>
    /// It takes no groups. This is info if it could run none anyway, if it is out of service, or if the topology declares the standby.
    /// </summary>
    /// <manual severity="warning, info" subject="node" details="everyday.md#patch-and-reboot-each-node"/>
    public const string NodeStandby = "node-standby";

    /// <summary>Nothing fails over to or from it. This is info if it could run no group anyway.</summary>
    /// <manual severity="warning, info" subject="node" details="placement.md#maintenance-and-unmanaged-groups"/>
    public const string NodeMaintenance = "node-maintenance";

    /// <summary>It reaches fewer ping groups than another node.</summary>
    /// <manual severity="warning" subject="node" details="placement.md#ping-groups"/>
    public const string PingLost = "ping-lost";

    /// <summary>Nodes do not reach a ping group (<c>item</c>), and no other node is better off.</summary>
    /// <manual severity="warning" subject="cluster" details="placement.md#ping-groups"/>
    public const string PingGroupDown = "ping-group-down";

    /// <summary>No agent is enrolled for it.</summary>
    /// <manual severity="warning" subject="node" details="tutorial.md#3-install-the-agents"/>
    public const string NoAgent = "no-agent";

    /// <summary>
    /// A check of its host (<c>item</c>) has failed: a program is not installed, DRBD is set up unsafely, or systemd holds the watchdog.
    /// Or a PostgreSQL copy is set to read-only, or its certificate ends soon.
    /// Or it is a standby, and <see href="served.md#standbys">a port that clients use</see> fails a test that the owner passes.
    /// </summary>
    /// <manual severity="warning" subject="node" details="resources.md"/>
    public const string HostUnready = "host-unready";

    /// <summary>
    /// It is a member, but does not report. The portal assumes that its groups run. If its agent was revoked, the problem says so. In a
    /// node's own <c>status</c>: it does not answer that node. While the agents observe, the state of the node is unknown.
    /// </summary>
    /// <manual severity="warning" subject="node" details="agent.md#while-the-portal-is-down"/>
    public const string AgentAway = "agent-away";

    /// <summary>
    /// Its agent is older than the previous release. It stays a member, but the portal refuses it, and no agent restarts in place.
    /// </summary>
    /// <manual severity="warning" subject="node" details="guides/upgrade.md#an-agent-is-too-old"/>
    public const string AgentTooOld = "agent-too-old";

    /// <summary>
    /// It lacks the newest revision. This is info during a staged rollout. If a restore has left one unfinished, the problem says so.
    /// </summary>
    /// <manual severity="warning, info" subject="node" details="agent.md#while-the-portal-is-down"/>
    public const string RevisionBehind = "revision-behind";

    /// <summary>Another program changed its IPVS table.</summary>
    /// <manual severity="warning" subject="node" details="load-balancing.md#the-table"/>
    public const string TableDrift = "table-drift";

    /// <summary>A director's kernel refuses a part of it, such as a scheduler or a real server.</summary>
    /// <manual severity="warning" subject="service" details="load-balancing.md#the-table"/>
    public const string TableRefused = "table-refused";

    /// <summary>Its IPVS table is only simulated.</summary>
    /// <manual severity="warning" subject="node" details="load-balancing.md#the-table"/>
    public const string NotBalanced = "not-balanced";

    /// <summary>A heartbeat path between live nodes is down, or has never worked between two directors.</summary>
    /// <manual severity="warning" subject="path" details="quorum.md#heartbeat-paths"/>
    public const string PathDown = "path-down";

    /// <summary>The test of the device fails on every node that runs it, or on the node that would have to use it.</summary>
    /// <manual severity="warning" subject="fence device" details="fencing.md#device-checks"/>
    public const string FenceDeviceDown = "fence-device-down";

    /// <summary>Its daemon has exported a <see href="guides/routed.md">routed VIP</see> for 5 s that only other nodes hold.</summary>
    /// <manual severity="critical" subject="node"/>
    public const string StrayRoute = "stray-route";

    /// <summary>
    /// A node cannot announce or attach its VIP, or open its probe port, and
    /// <see href="placement.md#nodes-that-traffic-does-not-reach">comes last</see>. Info once it works again, while placement still
    /// avoids the node.
    /// </summary>
    /// <manual severity="warning" subject="group"/>
    public const string DeliveryFailed = "delivery-failed";

    /// <summary>The owner's daemon exports a <see href="guides/routed.md">routed VIP</see> to no router, or cannot be asked.</summary>
    /// <manual severity="critical" subject="group"/>
    public const string NotAnnounced = "not-announced";

    /// <summary>The routing daemon is missing or silent, or has no established session.</summary>
    /// <manual severity="warning" subject="node" details="guides/routed.md"/>
    public const string RoutingDown = "routing-down";

    /// <summary>A BGP session is down.</summary>
    /// <manual severity="warning" subject="node" details="guides/routed.md"/>
    public const string PeeringDown = "peering-down";

    /// <summary>No node has one of <c>routing.peerings</c>.</summary>
    /// <manual severity="warning" subject="cluster" details="guides/routed.md"/>
    public const string PeeringUnknown = "peering-unknown";

    /// <summary>Not every <see href="guides/routed.md#active-active-directors">active-active</see> director announces.</summary>
    /// <manual severity="warning" subject="group"/>
    public const string FewerDirectors = "fewer-directors";

    /// <summary>For 10 s, a director has received another's heartbeats but not its connection sync.</summary>
    /// <manual severity="warning" subject="node" details="load-balancing.md#keeping-connections-across-a-failover"/>
    public const string SyncUnheard = "sync-unheard";

    /// <summary>Active-active directors have disagreed about a real server for 15 s.</summary>
    /// <manual severity="warning" subject="service" details="guides/routed.md#active-active-directors"/>
    public const string TablesDiffer = "tables-differ";

    /// <summary>The <see href="guides/cloud.md">attach command</see> is still running, or fails.</summary>
    /// <manual severity="critical" subject="group"/>
    public const string NotAttached = "not-attached";

    /// <summary>The check of the <see href="guides/cloud.md">attach command</see> fails.</summary>
    /// <manual severity="warning" subject="group"/>
    public const string AttachUnknown = "attach-unknown";

    /// <summary>The owner cannot listen on the probe port.</summary>
    /// <manual severity="critical" subject="group" details="guides/cloud.md"/>
    public const string ProbePortClosed = "probe-port-closed";

    /// <summary>
    /// An enabled, managed group has started nowhere. <c>data.waiting</c> says <see href="problems.md#why-a-group-is-waiting">why</see>.
    /// A warning for the first 3 s of an orderly move of VIPs.
    /// </summary>
    /// <manual severity="critical" subject="group" details="problems.md#why-a-node-is-excluded"/>
    public const string GroupDown = "group-down";

    /// <summary>It waits for an operator: a cleanup, fencing, the end of maintenance, or the stop of a copy.</summary>
    /// <manual severity="critical" subject="group" details="problems.md#why-a-group-is-waiting"/>
    public const string GroupBlocked = "group-blocked";

    /// <summary>
    /// It has started, or the agents observe, and no node answers for one of its VIPs. A warning for the first 3 s of a new VIP.
    /// </summary>
    /// <manual severity="critical" subject="group" details="resources.md#vips"/>
    public const string AddressNowhere = "address-nowhere";

    /// <summary>
    /// A <see href="served.md">client test</see> has worked, and now fails on every observer; or the owner has no route to the clients;
    /// or clients keep connecting to a virtual service, and none completes; or the clients of a watched VIP still go to its former owner.
    /// </summary>
    /// <manual severity="critical" subject="group, service" details="served.md#the-tests"/>
    public const string NotServed = "not-served";

    /// <summary>
    /// It answers the observers in <c>nodes</c> only intermittently, or only others; a declared check gets an error; the owner rejects
    /// its port; a check passes on the owner but has never passed at the VIP; many connections stall, or those of one real server; or it
    /// answers ARP but no longer ping.
    /// </summary>
    /// <manual severity="warning" subject="group, service" details="served.md#the-tests"/>
    public const string PartlyServed = "partly-served";

    /// <summary>It lacks a <see href="served.md#routes">route to clients</see> that a peer has, or uses another gateway.</summary>
    /// <manual severity="warning" subject="node"/>
    public const string RoutesDiffer = "routes-differ";

    /// <summary>Its interface towards a VIP has a carrier, but receives no frames.</summary>
    /// <manual severity="warning" subject="node" details="served.md#the-tests"/>
    public const string LinkSilent = "link-silent";

    /// <summary>
    /// Split-brain: two nodes hold one VIP. For a group of VIPs, info for 3 s if both follow one coordinator, because one
    /// report is then older.
    /// </summary>
    /// <manual severity="critical" subject="group" details="quorum.md#a-pair-without-heartbeats"/>
    public const string AddressTwice = "address-twice";

    /// <summary>Split-brain: it runs on two nodes. For a group of VIPs, info for 3 s as with <c>address-twice</c>.</summary>
    /// <manual severity="critical" subject="group" details="quorum.md#a-pair-without-heartbeats"/>
    public const string GroupTwice = "group-twice";

    /// <summary>
    /// It has a fail count, is being retried, or was removed and failed to stop. This is info while the count excludes no node,
    /// and after a crash that leaves the group another standby.
    /// </summary>
    /// <manual severity="warning, info" subject="group" details="placement.md#when-a-resource-fails"/>
    public const string GroupFailed = "group-failed";

    /// <summary>
    /// It runs without an <see href="placement.md#when-a-revision-changes-a-group">appended resource</see> (<c>data.resource</c>), which
    /// waits, is starting or has failed <c>data.failures</c> times.
    /// </summary>
    /// <manual severity="warning" subject="group"/>
    public const string GroupIncomplete = "group-incomplete";

    /// <summary>
    /// A resource (<c>item</c>) counts as running, but may not serve: a network mount does not answer, a machine is paused, or an OCF
    /// monitor says "degraded".
    /// </summary>
    /// <manual severity="warning" subject="group" details="resources.md"/>
    public const string ResourceImpaired = "resource-impaired";

    /// <summary>A clone is not running on every node that may run it.</summary>
    /// <manual severity="warning" subject="group" details="problems.md#why-a-group-is-waiting"/>
    public const string CloneIncomplete = "clone-incomplete";

    /// <summary>Only its owner could run it, because the other nodes are unavailable.</summary>
    /// <manual severity="warning" subject="group" details="placement.md#how-a-node-is-chosen"/>
    public const string NoStandby = "no-standby";

    /// <summary>
    /// If its owner failed, it would wait for an operator, because nothing can prove that it is off, or the others would lack quorum.
    /// </summary>
    /// <manual severity="warning" subject="group" details="fencing.md#fail-over-by-hand"/>
    public const string ManualFailover = "manual-failover";

    /// <summary>It may run on the <c>nodes</c>, but the conditions that check its service list only the other candidates.</summary>
    /// <manual severity="warning" subject="group" details="placement.md#a-node-that-no-condition-checks"/>
    public const string NodeUnchecked = "node-unchecked";

    /// <summary>A <c>move</c> has pinned it. It is a warning while its release would move the group.</summary>
    /// <manual severity="warning, info" subject="group" details="guides/floating-ip.md#move-the-vip-by-hand"/>
    public const string GroupPinned = "group-pinned";

    /// <summary>
    /// A <see href="placement.md#conditions">condition</see> fails, or the host lacks what a resource needs. Or the node has yielded a
    /// group that was not served there, which needs a cleanup after the repair.
    /// </summary>
    /// <manual severity="warning" subject="group/condition"/>
    public const string ConditionFailed = "condition-failed";

    /// <summary>
    /// Its director has no real server that takes connections, or lacks the service. A fallback does not count, unless no real server is
    /// declared. This is a warning if no director resource holds the service, and info for 3 s while a director adds it.
    /// </summary>
    /// <manual severity="critical, warning, info" subject="service" details="load-balancing.md#health-checks"/>
    public const string ServiceDead = "service-dead";

    /// <summary>
    /// It fails the check or the self-test of the director that gets its clients. This is info if it is drained. Several ports of one
    /// address are one problem, whose subject is one of them.
    /// </summary>
    /// <manual severity="warning, info" subject="real server" details="load-balancing.md#health-checks"/>
    public const string ServerDown = "server-down";

    /// <summary>Real servers fail this director's checks, but pass those of another.</summary>
    /// <manual severity="warning" subject="node" details="load-balancing.md#health-checks"/>
    public const string ServersUnreachable = "servers-unreachable";

    /// <summary>It is on a lost node and gets connections, although no check has confirmed it since.</summary>
    /// <manual severity="warning" subject="real server" details="load-balancing.md#when-a-real-servers-node-is-lost"/>
    public const string ServerLost = "server-lost";

    /// <summary>
    /// A PostgreSQL primary waits for no standby, although another copy is set to, or because the agent cannot change its setting. A
    /// failover can lose rows.
    /// </summary>
    /// <manual severity="warning" subject="group" details="guides/postgresql.md#change-a-setting"/>
    public const string NotSynchronous = "not-synchronous";

    /// <summary>
    /// A PostgreSQL primary commits alone, so no other copy can take over. Info: it has one standby and may not commit alone, so the loss
    /// of either stops its commits.
    /// </summary>
    /// <manual severity="warning, info" subject="group" details="guides/postgresql.md#when-a-copy-is-lost"/>
    public const string LastCopy = "last-copy";

    /// <summary>All voters are alive, but the others reach a majority only through one node, so nothing can fail over from it.</summary>
    /// <manual severity="warning" subject="cluster" details="quorum.md#the-last-vote"/>
    public const string LastVote = "last-vote";

    /// <summary>
    /// An API token that is in use, or the portal's certificate, ends within two weeks, or a newer PostgreSQL is installed for the
    /// portal. It opens an alert, and leaves the verdict as it is.
    /// </summary>
    /// <manual severity="info" subject="cluster" details="portal.md#what-the-portal-warns-of-in-advance"/>
    public const string PortalUpkeep = "portal-upkeep";

    /// <summary>
    /// The certificate of a real server, a node or a VIP has expired. With the <c>reason</c> <c>certificate-ending</c>, it
    /// expires soon.
    /// </summary>
    /// <manual severity="warning" subject="real server, group/condition, group, service" details="served.md#certificates"/>
    public const string CertificateExpired = "certificate-expired";
}
