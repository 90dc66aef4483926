namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// The catalogue of events. In parentheses the names of their particulars. Durations end in Ms, lists are separated by a comma and a blank.
/// Each has a sentence in every language of the dashboard (resource <c>Event_</c> and its kind).
/// </summary>
public static class EventKind
{
    /// <summary>(version, incarnation)</summary>
    public const string AgentStarted = "agent-started";

    /// <summary>(reason)</summary>
    public const string AgentStopped = "agent-stopped";

    /// <summary>The agent's buffer was full; so many events are missing (count).</summary>
    public const string EventsLost = "events-lost";

    /// <summary>(revision)</summary>
    public const string RevisionApplied = "revision-applied";

    /// <summary>(revision, reason)</summary>
    public const string RevisionRefused = "revision-refused";

    /// <summary>A peer's heartbeat is later than a keepalive and a half (peer, count, sinceMs): count is how many in a row.</summary>
    public const string HeartbeatMissed = "heartbeat-missed";

    /// <summary>"Late heartbeat": over warntime (peer, intervalMs).</summary>
    public const string HeartbeatLate = "heartbeat-late";

    /// <summary>(peer, path)</summary>
    public const string PathUp = "path-up";

    /// <summary>(peer, path, sinceMs)</summary>
    public const string PathDown = "path-down";

    /// <summary>Heard both ways (peer).</summary>
    public const string NodeUp = "node-up";

    /// <summary>"node X: is dead": not heard both ways for deadtime (peer, sinceMs).</summary>
    public const string NodeDead = "node-dead";

    /// <summary>This node computes another partition (members, votes, needed, quorate: true or false).</summary>
    public const string PartitionChanged = "partition-changed";

    /// <summary>(term, members)</summary>
    public const string ViewProposed = "view-proposed";

    /// <summary>(term, members, coordinator)</summary>
    public const string ViewAccepted = "view-accepted";

    /// <summary>Accepted by all its members (term, members, coordinator, votes, needed).</summary>
    public const string ViewInstalled = "view-installed";

    public const string QuorumGained = "quorum-gained";

    public const string QuorumLost = "quorum-lost";

    /// <summary>The right to run has begun.</summary>
    public const string LeaseGained = "lease-gained";

    /// <summary>The right to run has ended; everything stops by itself (groups).</summary>
    public const string LeaseLost = "lease-lost";

    /// <summary>The coordinator waits until every promise to a node has run out (peer, remainingMs).</summary>
    public const string PromiseWaiting = "promise-waiting";

    /// <summary>They have (peer, waitedMs).</summary>
    public const string PromiseExpired = "promise-expired";

    /// <summary>The coordinator decides; the causes are those of OrderCause (group, target, reason, from, cause).</summary>
    public const string OrderGiven = "order-given";

    /// <summary>(group)</summary>
    public const string GroupStarting = "group-starting";

    /// <summary>"Local Resource acquisition completed" (group, tookMs). The portal adds probedMs if a probe was watching.</summary>
    public const string GroupStarted = "group-started";

    /// <summary>(group, reason: ordered, lease-lost, standby, agent-stopping, revision)</summary>
    public const string GroupStopping = "group-stopping";

    /// <summary>(group, tookMs)</summary>
    public const string GroupStopped = "group-stopped";

    /// <summary>(group, resource, reason)</summary>
    public const string GroupFailed = "group-failed";

    /// <summary>A stop failed (group, resource, reason).</summary>
    public const string GroupBlocked = "group-blocked";

    /// <summary>A resource failed and is tried again on the same node (group, resource, failures, threshold).</summary>
    public const string GroupRestarting = "group-restarting";

    /// <summary>A virtual machine is being copied to another node while it runs (group, target).</summary>
    public const string MigrationStarted = "migration-started";

    /// <summary>(group, target, tookMs)</summary>
    public const string MigrationDone = "migration-done";

    /// <summary>If the machine still has to move, it is shut down and booted instead (group, target, reason).</summary>
    public const string MigrationFailed = "migration-failed";

    /// <summary>"No one owns resources": the group cannot run for now (group, reason: as in a placement's WaitingFor, remedies).</summary>
    public const string GroupWaiting = "group-waiting";

    /// <summary>"Resetting node X with [STONITH]" (target, reason: silent, stop-failed, on-fail, operator).</summary>
    public const string NodeFencing = "node-fencing";

    /// <summary>A device or a person says that the node is cut off (target).</summary>
    public const string NodeFenced = "node-fenced";

    /// <summary>"STONITH of X failed. Retrying..." (target, reason, againMs).</summary>
    public const string FencingFailed = "fencing-failed";

    /// <summary>Heartbeats contradict the device, which is no longer used for that node (device, target, reason).</summary>
    public const string FenceDeviceDistrusted = "fence-device-distrusted";

    /// <summary>The node has restored its own access (device).</summary>
    public const string NodeUnfenced = "node-unfenced";

    /// <summary>
    /// (address, interface). Here and in the other events of addresses, a batch of more than 16 is one event: address is the first, and
    /// more counts the others.
    /// </summary>
    public const string AddressAdded = "address-added";

    /// <summary>(address, interface)</summary>
    public const string AddressRemoved = "address-removed";

    /// <summary>A node condition began to fail, or the host lacks something that a resource needs (group, condition, detail).</summary>
    public const string ConditionFailed = "condition-failed";

    /// <summary>(group, condition, detail)</summary>
    public const string ConditionRecovered = "condition-recovered";

    /// <summary>A notify hook could not be run, exited with another status than 0, or was killed (group, hook, program, reason).</summary>
    public const string NotifyFailed = "notify-failed";

    /// <summary>Another program removed a VIP that this node owns, and the agent added it again (address, interface).</summary>
    public const string AddressRestored = "address-restored";

    /// <summary>Another program removed a route of a running group, and the agent added it again (group, resource, destination).</summary>
    public const string RouteRestored = "route-restored";

    /// <summary>A BGP session has ended (peering).</summary>
    public const string PeeringDown = "peering-down";

    /// <summary>A BGP session is established (peering).</summary>
    public const string PeeringUp = "peering-up";

    /// <summary>The routing daemon exports a VIP of this node (address).</summary>
    public const string RouteAnnounced = "route-announced";

    /// <summary>The node has given a routed VIP up, or its daemon no longer exports it (address).</summary>
    public const string RouteWithdrawn = "route-withdrawn";

    /// <summary>The attach command has pointed a VIP at this node (address).</summary>
    public const string AddressAttached = "address-attached";

    /// <summary>The attach command has begun to fail (address, reason).</summary>
    public const string AttachFailed = "attach-failed";

    /// <summary>The replica record now excludes these nodes' copies from promotion (group, resource, nodes).</summary>
    public const string ReplicaStale = "replica-stale";

    /// <summary>No copy is excluded any more (group, resource).</summary>
    public const string ReplicaInSync = "replica-in-sync";

    /// <summary>The last current copy, on this node, no longer has the recorded data (group, resource).</summary>
    public const string ReplicaLost = "replica-lost";

    /// <summary>DRBD has suspended writes for three seconds (group, resource, detail).</summary>
    public const string ReplicaFrozen = "replica-frozen";

    /// <summary>At its start the agent found a resource running that may not run here now, and stopped it (group, resource).</summary>
    public const string LeftOverStopped = "left-over-stopped";

    /// <summary>A probe found resources running on a node that has no order to run them (group, resource).</summary>
    public const string CopyFound = "copy-found";

    /// <summary>The group starts on the node where they were found, and keeps them running (group, resource).</summary>
    public const string CopyAdopted = "copy-adopted";

    /// <summary>A resource turned up after its failed start while the group runs elsewhere, and was stopped (group, resource).</summary>
    public const string CopyStopped = "copy-stopped";

    /// <summary>A new node changes nothing, because it has a predecessor or is on standby (predecessors).</summary>
    public const string ObservingStarted = "observing-started";

    /// <summary>The node joins the cluster, and adopts what runs on it (groups).</summary>
    public const string ObservingEnded = "observing-ended";

    /// <summary>Another program removed or changed the VIP filter, and the agent installed it again (reason).</summary>
    public const string GateRestored = "gate-restored";

    /// <summary>The kernel answers for it from now on (address, leaseMs).</summary>
    public const string GateOpened = "gate-opened";

    /// <summary>(address, reason: stopped, expired)</summary>
    public const string GateClosed = "gate-closed";

    /// <summary>Gratuitous ARP or unsolicited ND (address, interface, count).</summary>
    public const string ArpSent = "arp-sent";

    /// <summary>Another machine answers for an address that this node holds, twice in a row (address, interface, hardware: its MAC addresses).</summary>
    public const string DuplicateAddress = "duplicate-address";

    /// <summary>(service, server, detail)</summary>
    public const string CheckFailed = "check-failed";

    /// <summary>(service, server, detail)</summary>
    public const string CheckRecovered = "check-recovered";

    /// <summary>Said once a day from two weeks before (service, server, days, ends).</summary>
    public const string CertificateEnding = "certificate-ending";

    /// <summary>Fewer real servers answer than the service should have (service, up, minimum).</summary>
    public const string PoolLow = "pool-low";

    /// <summary>(service, up, minimum)</summary>
    public const string PoolRestored = "pool-restored";

    /// <summary>A fallback command was run (service, verb: start or stop, result: exit code and words).</summary>
    public const string FallbackCommand = "fallback-command";

    /// <summary>(service, server, weight)</summary>
    public const string ServerAdded = "server-added";

    /// <summary>Removed, or weight 0 when quiescent (service, server, weight).</summary>
    public const string ServerRemoved = "server-removed";

    /// <summary>(service, server)</summary>
    public const string FallbackOn = "fallback-on";

    /// <summary>(service, server)</summary>
    public const string FallbackOff = "fallback-off";

    /// <summary>The kernel refused a change (operation, reason).</summary>
    public const string TableRefused = "table-refused";

    /// <summary>The kernel's table was changed by someone else and repaired (what).</summary>
    public const string TableDrift = "table-drift";

    /// <summary>A change of the table made by someone else holds, as the director's policy says (what).</summary>
    public const string TableAdopted = "table-adopted";

    /// <summary>A real server that took no new connections has left the table (service, server, reason: ended, deadline).</summary>
    public const string ServerDrained = "server-drained";

    /// <summary>Someone else changed what forwarding needs of the kernel, and it was repaired (what).</summary>
    public const string SettingRepaired = "setting-repaired";

    /// <summary>(role, interface)</summary>
    public const string SyncDaemonStarted = "sync-daemon-started";

    /// <summary>The node leaves the cluster, because the next view needs a write that its disk refuses.</summary>
    public const string NodeWithdrawn = "node-withdrawn";

    /// <summary>(by)</summary>
    public const string StandbySet = "standby-set";

    /// <summary>(by)</summary>
    public const string StandbyCleared = "standby-cleared";

    /// <summary>(group)</summary>
    public const string PingLost = "ping-lost";

    /// <summary>(group)</summary>
    public const string PingBack = "ping-back";

    /// <summary>The client probe's first unanswered request (target).</summary>
    public const string ClientGapStarted = "client-gap-started";

    /// <summary>The first answer after that (target, gapMs, by): gap from the last answer to the first; by is who answered.</summary>
    public const string ClientGapEnded = "client-gap-ended";

    /// <summary>Said by the portal: an operator's action (verb, target, by).</summary>
    public const string OperatorAction = "operator-action";

    /// <summary>Said by the portal (agent's node).</summary>
    public const string AgentConnected = "agent-connected";

    /// <summary>Said by the portal.</summary>
    public const string AgentDisconnected = "agent-disconnected";

    /// <summary>Said by the portal (reason: the kind of alert, subject, message). Some kinds add more.</summary>
    public const string AlertOpened = "alert-opened";

    /// <summary>Said by the portal (reason: the kind of alert, subject, message).</summary>
    public const string AlertResolved = "alert-resolved";
}
