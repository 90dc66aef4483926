namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// The catalogue of events. docs/events.md is made from the comments.
/// Each has a sentence in every language of the dashboard (resource <c>Event_</c> and its kind).
/// </summary>
public static class EventKind
{
    /// <summary>The agent started.</summary>
    /// <manual section="agents" fields="version, incarnation"/>
    public const string AgentStarted = "agent-started";

    /// <summary>The agent stopped or was replaced.</summary>
    /// <manual section="agents" fields="reason"/>
    public const string AgentStopped = "agent-stopped";

    /// <summary>The agent connected to the portal.</summary>
    /// <manual section="agents"/>
    public const string AgentConnected = "agent-connected";

    /// <summary>The portal lost the agent's connection.</summary>
    /// <manual section="agents"/>
    public const string AgentDisconnected = "agent-disconnected";

    /// <summary>The portal found a lasting fault. The reason is the kind of alert, and some kinds add fields.</summary>
    /// <manual section="agents" fields="reason, subject, message"/>
    public const string AlertOpened = "alert-opened";

    /// <summary>The portal found that the fault has ended.</summary>
    /// <manual section="agents" fields="reason, subject, message"/>
    public const string AlertResolved = "alert-resolved";

    /// <summary>The agent's event buffer overflowed.</summary>
    /// <manual section="agents" fields="count"/>
    public const string EventsLost = "events-lost";

    /// <summary>The agent accepted a revision.</summary>
    /// <manual section="agents" fields="revision"/>
    public const string RevisionApplied = "revision-applied";

    /// <summary>The agent rejected a revision.</summary>
    /// <manual section="agents" fields="revision, reason"/>
    public const string RevisionRefused = "revision-refused";

    /// <summary>A rollout has undone its revision, because the revision did harm.</summary>
    /// <manual section="agents" fields="revision, reason"/>
    public const string RevisionRolledBack = "revision-rolled-back";

    /// <summary>A user ran an action.</summary>
    /// <manual section="agents" fields="verb, target, by"/>
    public const string OperatorAction = "operator-action";

    /// <summary>The node entered standby.</summary>
    /// <manual section="agents" fields="by"/>
    public const string StandbySet = "standby-set";

    /// <summary>The node left standby.</summary>
    /// <manual section="agents" fields="by"/>
    public const string StandbyCleared = "standby-cleared";

    /// <summary>
    /// The node <see href="agent.md#a-full-or-failing-disk">leaves the cluster</see>, because the next view needs a write that its disk
    /// refuses.
    /// </summary>
    /// <manual section="agents"/>
    public const string NodeWithdrawn = "node-withdrawn";

    /// <summary>A heartbeat is later than 1.5 keepalives; <c>count</c> says how many in a row.</summary>
    /// <manual section="membership" fields="peer, count, sinceMs"/>
    public const string HeartbeatMissed = "heartbeat-missed";

    /// <summary>A heartbeat arrived later than warntime, and its agent had not restarted.</summary>
    /// <manual section="membership" fields="peer, intervalMs"/>
    public const string HeartbeatLate = "heartbeat-late";

    /// <summary>A heartbeat path to a peer recovered.</summary>
    /// <manual section="membership" fields="peer, path"/>
    public const string PathUp = "path-up";

    /// <summary>A heartbeat path to a peer failed.</summary>
    /// <manual section="membership" fields="peer, path, sinceMs"/>
    public const string PathDown = "path-down";

    /// <summary>Heartbeats pass in both directions.</summary>
    /// <manual section="membership" fields="peer"/>
    public const string NodeUp = "node-up";

    /// <summary>Heartbeats have not passed both ways for deadtime.</summary>
    /// <manual section="membership" fields="peer, sinceMs"/>
    public const string NodeDead = "node-dead";

    /// <summary>The node computed a new partition.</summary>
    /// <manual section="membership" fields="members, votes, needed, quorate"/>
    public const string PartitionChanged = "partition-changed";

    /// <summary>The node proposed a new membership.</summary>
    /// <manual section="membership" fields="term, members"/>
    public const string ViewProposed = "view-proposed";

    /// <summary>The node accepted a new membership.</summary>
    /// <manual section="membership" fields="term, members, coordinator"/>
    public const string ViewAccepted = "view-accepted";

    /// <summary>All its members accepted a new membership.</summary>
    /// <manual section="membership" fields="term, members, coordinator, votes, needed"/>
    public const string ViewInstalled = "view-installed";

    /// <summary>The node's partition gained quorum.</summary>
    /// <manual section="membership"/>
    public const string QuorumGained = "quorum-gained";

    /// <summary>The node's partition lost quorum.</summary>
    /// <manual section="membership"/>
    public const string QuorumLost = "quorum-lost";

    /// <summary>The node may run groups.</summary>
    /// <manual section="membership"/>
    public const string LeaseGained = "lease-gained";

    /// <summary>The node must remove its VIPs, and stop or hold its services.</summary>
    /// <manual section="membership" fields="groups, reason"/>
    public const string LeaseLost = "lease-lost";

    /// <summary>The nodes did not hear each other for a while, and do again. Names the groups that moved or restarted meanwhile.</summary>
    /// <manual section="membership" fields="durationMs, groups"/>
    public const string NetworkPaused = "network-paused";

    /// <summary>The agent did not run for longer than warntime, as when a snapshot stuns its virtual machine.</summary>
    /// <manual section="membership" fields="durationMs"/>
    public const string NodeStoodStill = "node-stood-still";

    /// <summary>The coordinator waits for a lost node's lease to expire.</summary>
    /// <manual section="membership" fields="peer, group, remainingMs"/>
    public const string PromiseWaiting = "promise-waiting";

    /// <summary>A lost node's lease has expired.</summary>
    /// <manual section="membership" fields="peer, group, waitedMs"/>
    public const string PromiseExpired = "promise-expired";

    /// <summary>A ping group stopped answering.</summary>
    /// <manual section="membership" fields="group"/>
    public const string PingLost = "ping-lost";

    /// <summary>A ping group answers again.</summary>
    /// <manual section="membership" fields="group"/>
    public const string PingBack = "ping-back";

    /// <summary>The coordinator placed a group, for this <see href="problems.md#why-a-group-moved">cause</see>.</summary>
    /// <manual section="groups" fields="group, target, reason, from, cause"/>
    public const string OrderGiven = "order-given";

    /// <summary>The group is starting.</summary>
    /// <manual section="groups" fields="group"/>
    public const string GroupStarting = "group-starting";

    /// <summary>The group has started. The portal adds <c>probedMs</c> if a probe was watching.</summary>
    /// <manual section="groups" fields="group, tookMs"/>
    public const string GroupStarted = "group-started";

    /// <summary>
    /// The group is stopping, for a reason such as <c>ordered</c>, <c>lease-lost</c>, <c>standby</c>, <c>agent-stopping</c> or
    /// <c>revision</c>.
    /// </summary>
    /// <manual section="groups" fields="group, reason"/>
    public const string GroupStopping = "group-stopping";

    /// <summary>The group has stopped.</summary>
    /// <manual section="groups" fields="group, tookMs"/>
    public const string GroupStopped = "group-stopped";

    /// <summary>A resource failed and restarts on the same node.</summary>
    /// <manual section="groups" fields="group, resource, failures, threshold"/>
    public const string GroupRestarting = "group-restarting";

    /// <summary>This resource and those after it stop for a restart on the same node, whatever its reason.</summary>
    /// <manual section="groups" fields="group, resource"/>
    public const string GroupInterrupted = "group-interrupted";

    /// <summary>The node has lost its lease. It removes the group's VIPs, and keeps its services running for at most this time.</summary>
    /// <manual section="groups" fields="group, remainingMs"/>
    public const string GroupHeld = "group-held";

    /// <summary>A virtual machine is being copied to another node while it runs.</summary>
    /// <manual section="groups" fields="group, target"/>
    public const string MigrationStarted = "migration-started";

    /// <summary>The copy is complete, and the target resumes it.</summary>
    /// <manual section="groups" fields="group, target, tookMs"/>
    public const string MigrationDone = "migration-done";

    /// <summary>A live migration failed. If the machine still has to move, it is shut down and booted.</summary>
    /// <manual section="groups" fields="group, target, reason"/>
    public const string MigrationFailed = "migration-failed";

    /// <summary>The group failed on this node.</summary>
    /// <manual section="groups" fields="group, resource, reason"/>
    public const string GroupFailed = "group-failed";

    /// <summary>A stop failed.</summary>
    /// <manual section="groups" fields="group, resource, reason"/>
    public const string GroupBlocked = "group-blocked";

    /// <summary>The group <see href="problems.md#why-a-group-is-waiting">cannot run for now</see>.</summary>
    /// <manual section="groups" fields="group, reason, remedies"/>
    public const string GroupWaiting = "group-waiting";

    /// <summary>
    /// A <see href="placement.md#conditions">condition</see> began to fail, or the host lacks something that a resource needs.
    /// </summary>
    /// <manual section="groups" fields="group, condition, detail"/>
    public const string ConditionFailed = "condition-failed";

    /// <summary>A condition passes again.</summary>
    /// <manual section="groups" fields="group, condition, detail"/>
    public const string ConditionRecovered = "condition-recovered";

    /// <summary>A notify hook failed or was killed.</summary>
    /// <manual section="groups" fields="group, hook, program, reason"/>
    public const string NotifyFailed = "notify-failed";

    /// <summary>A new node <see href="guides/migration.md">observes</see> and changes nothing.</summary>
    /// <manual section="groups" fields="predecessors"/>
    public const string ObservingStarted = "observing-started";

    /// <summary>The node joins the cluster and adopts what runs on it.</summary>
    /// <manual section="groups" fields="groups"/>
    public const string ObservingEnded = "observing-ended";

    /// <summary>A probe found an <see href="placement.md#unordered-copies">unordered copy</see>.</summary>
    /// <manual section="groups" fields="group, resource"/>
    public const string CopyFound = "copy-found";

    /// <summary>The group starts where an unordered copy runs, and keeps it running.</summary>
    /// <manual section="groups" fields="group, resource"/>
    public const string CopyAdopted = "copy-adopted";

    /// <summary>A resource turned up after its failed start, and the agent stopped it.</summary>
    /// <manual section="groups" fields="group, resource"/>
    public const string CopyStopped = "copy-stopped";

    /// <summary>At its start the agent stopped a resource that may not run on this node now.</summary>
    /// <manual section="groups" fields="group, resource"/>
    public const string LeftOverStopped = "left-over-stopped";

    /// <summary>
    /// A former primary <see href="guides/postgresql.md#get-back-to-two-copies">rejoins by itself</see>. The WAL that it drops is in
    /// that folder.
    /// </summary>
    /// <manual section="groups" fields="resource, folder"/>
    public const string CopyRewinding = "copy-rewinding";

    /// <summary>The <see href="guides/drbd.md">replica record</see> excludes these nodes' copies from promotion.</summary>
    /// <manual section="groups" fields="group, resource, nodes"/>
    public const string ReplicaStale = "replica-stale";

    /// <summary>The replica record excludes no copy any more.</summary>
    /// <manual section="groups" fields="group, resource"/>
    public const string ReplicaInSync = "replica-in-sync";

    /// <summary>
    /// The last current copy, on this node, was <see href="guides/drbd.md#replace-a-disk-or-a-node">replaced or overwritten</see>.
    /// </summary>
    /// <manual section="groups" fields="group, resource"/>
    public const string ReplicaLost = "replica-lost";

    /// <summary>DRBD has suspended writes for three seconds.</summary>
    /// <manual section="groups" fields="group, resource, detail"/>
    public const string ReplicaFrozen = "replica-frozen";

    /// <summary>The agent restored a deleted route.</summary>
    /// <manual section="groups" fields="group, resource, destination"/>
    public const string RouteRestored = "route-restored";

    /// <summary>A BGP session ended.</summary>
    /// <manual section="groups" fields="peering"/>
    public const string PeeringDown = "peering-down";

    /// <summary>A BGP session was established.</summary>
    /// <manual section="groups" fields="peering"/>
    public const string PeeringUp = "peering-up";

    /// <summary>The routing daemon began to export a VIP.</summary>
    /// <manual section="groups" fields="address"/>
    public const string RouteAnnounced = "route-announced";

    /// <summary>The node gave a routed VIP up, or its daemon no longer exports it.</summary>
    /// <manual section="groups" fields="address"/>
    public const string RouteWithdrawn = "route-withdrawn";

    /// <summary>A VIP's attach command succeeded.</summary>
    /// <manual section="groups" fields="address"/>
    public const string AddressAttached = "address-attached";

    /// <summary>A VIP's attach command began to fail.</summary>
    /// <manual section="groups" fields="address, reason"/>
    public const string AttachFailed = "attach-failed";

    /// <summary>Fencing began, for the reason <c>silent</c>, <c>stop-failed</c>, <c>on-fail</c> or <c>operator</c>.</summary>
    /// <manual section="groups" fields="target, reason"/>
    public const string NodeFencing = "node-fencing";

    /// <summary>A device or an operator confirmed that the node is off.</summary>
    /// <manual section="groups" fields="target"/>
    public const string NodeFenced = "node-fenced";

    /// <summary>The node <see href="fencing.md#storage-fencing-and-unfencing">restored its own access</see>.</summary>
    /// <manual section="groups" fields="device"/>
    public const string NodeUnfenced = "node-unfenced";

    /// <summary>A device <see href="fencing.md#device-checks">reported a running node as off</see>.</summary>
    /// <manual section="groups" fields="device, target, reason"/>
    public const string FenceDeviceDistrusted = "fence-device-distrusted";

    /// <summary>Fencing failed and will be retried. With <c>againMs</c> 0, a confirmation is void because the node runs.</summary>
    /// <manual section="groups" fields="target, reason, againMs"/>
    public const string FencingFailed = "fencing-failed";

    /// <summary>The agent added a VIP.</summary>
    /// <manual section="vips" fields="address, interface"/>
    public const string AddressAdded = "address-added";

    /// <summary>The agent removed a VIP.</summary>
    /// <manual section="vips" fields="address, interface"/>
    public const string AddressRemoved = "address-removed";

    /// <summary>The agent restored a deleted VIP.</summary>
    /// <manual section="vips" fields="address, interface"/>
    public const string AddressRestored = "address-restored";

    /// <summary>The VIP filter began to pass the VIP's traffic.</summary>
    /// <manual section="vips" fields="address, leaseMs"/>
    public const string GateOpened = "gate-opened";

    /// <summary>The VIP filter ceased to pass the VIP's traffic, for the reason <c>stopped</c> or <c>expired</c>.</summary>
    /// <manual section="vips" fields="address, reason"/>
    public const string GateClosed = "gate-closed";

    /// <summary>The agent reinstalled the VIP filter after another program changed it.</summary>
    /// <manual section="vips" fields="reason"/>
    public const string GateRestored = "gate-restored";

    /// <summary>The agent announced a VIP by gratuitous ARP or neighbour advertisement.</summary>
    /// <manual section="vips" fields="address, interface, count"/>
    public const string ArpSent = "arp-sent";

    /// <summary>Another host has answered for a VIP twice in a row; <c>hardware</c> is its MAC address.</summary>
    /// <manual section="vips" fields="address, interface, hardware"/>
    public const string DuplicateAddress = "duplicate-address";

    /// <summary>A request of a <c>probe</c> got no answer.</summary>
    /// <manual section="vips" fields="target"/>
    public const string ClientGapStarted = "client-gap-started";

    /// <summary>A <c>probe</c> got an answer again. The gap runs from the previous answer, and <c>by</c> says who answered.</summary>
    /// <manual section="vips" fields="target, gapMs, by"/>
    public const string ClientGapEnded = "client-gap-ended";

    /// <summary>
    /// A fact from which <see href="served.md#the-downtime-of-a-failover">downtime</see> is computed. Only a search for this kind lists it.
    /// </summary>
    /// <manual section="vips" fields="signal, node, subjects, value"/>
    public const string SignalChanged = "signal-changed";

    /// <summary>A real server failed its health check.</summary>
    /// <manual section="balancing" fields="service, server, detail"/>
    public const string CheckFailed = "check-failed";

    /// <summary>A real server passes its health check again.</summary>
    /// <manual section="balancing" fields="service, server, detail"/>
    public const string CheckRecovered = "check-recovered";

    /// <summary>A real server's certificate expires soon. This repeats daily.</summary>
    /// <manual section="balancing" fields="service, server, days, ends"/>
    public const string CertificateEnding = "certificate-ending";

    /// <summary>The number of healthy servers fell below <c>minimumServers</c>.</summary>
    /// <manual section="balancing" fields="service, up, minimum"/>
    public const string PoolLow = "pool-low";

    /// <summary>The number of healthy servers reached <c>minimumServers</c>.</summary>
    /// <manual section="balancing" fields="service, up, minimum"/>
    public const string PoolRestored = "pool-restored";

    /// <summary>A real server entered the table.</summary>
    /// <manual section="balancing" fields="service, server, weight"/>
    public const string ServerAdded = "server-added";

    /// <summary>A real server gets no new clients any more: it got weight 0, or left the table.</summary>
    /// <manual section="balancing" fields="service, server, weight"/>
    public const string ServerRemoved = "server-removed";

    /// <summary>A drained server left the table, because its connections <c>ended</c> or at the <c>deadline</c>.</summary>
    /// <manual section="balancing" fields="service, server, reason"/>
    public const string ServerDrained = "server-drained";

    /// <summary>The fallback server entered the table.</summary>
    /// <manual section="balancing" fields="service, server"/>
    public const string FallbackOn = "fallback-on";

    /// <summary>The fallback server left the table.</summary>
    /// <manual section="balancing" fields="service, server"/>
    public const string FallbackOff = "fallback-off";

    /// <summary>The agent ran the fallback command with <c>start</c> or <c>stop</c>.</summary>
    /// <manual section="balancing" fields="service, verb, result"/>
    public const string FallbackCommand = "fallback-command";

    /// <summary>The kernel rejected a change to the table.</summary>
    /// <manual section="balancing" fields="operation, reason"/>
    public const string TableRefused = "table-refused";

    /// <summary>The agent reverted a manual change to the table.</summary>
    /// <manual section="balancing" fields="what"/>
    public const string TableDrift = "table-drift";

    /// <summary>The agent kept a manual change to the table.</summary>
    /// <manual section="balancing" fields="what"/>
    public const string TableAdopted = "table-adopted";

    /// <summary>The agent restored a kernel setting for forwarding.</summary>
    /// <manual section="balancing" fields="what"/>
    public const string SettingRepaired = "setting-repaired";

    /// <summary>Connection synchronisation started.</summary>
    /// <manual section="balancing" fields="role, interface"/>
    public const string SyncDaemonStarted = "sync-daemon-started";
}
