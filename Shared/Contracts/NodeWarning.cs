namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// First words of <see cref="NodeReport.Warnings"/>. The remarks say what follows after a blank.
/// Each has a descriptor in Shared/Remedies. docs/problems.md is made from that and the summary.
/// </summary>
public static class NodeWarning
{
    /// <summary>The kernel cannot run the VIP filter, so a failover takes <see href="quorum.md#safety">longer</see>.</summary>
    public const string NoGate = "no-netdev-gate";

    /// <summary>The kernel rejected the VIP filter, perhaps for lack of <see href="install.md#requirements">privileges</see>.</summary>
    /// <remarks>the kernel's words</remarks>
    public const string GateRefused = "gate-refused";

    /// <summary>
    /// Another agent on this host has <see href="agent.md#two-agents-on-one-host">the VIP filter</see>, so this one runs without it.
    /// </summary>
    public const string GateShared = "gate-shared";

    /// <summary>The kernel has no IPVS, or the agent may not use it, so the node cannot balance.</summary>
    public const string NoIpvs = "no-ip-vs";

    /// <summary>
    /// The agent could not apply a <see href="load-balancing.md#kernel-settings-for-forwarding">kernel setting for forwarding</see>.
    /// </summary>
    /// <remarks>what forwarding needs</remarks>
    public const string Forwarding = "forwarding";

    /// <summary>IPVS connection synchronisation is not working as configured.</summary>
    /// <remarks>what is wrong with a sync daemon</remarks>
    public const string Sync = "sync";

    /// <summary>DRBD has suspended writes until a majority has recorded that its lost peer is stale.</summary>
    /// <remarks>DRBD resource, why it accepts no writes, and the remedy</remarks>
    public const string ReplicaFrozen = "replica-frozen";

    /// <summary>
    /// The last current DRBD copy was <see href="guides/drbd.md#replace-a-disk-or-a-node">replaced or overwritten</see>, so none is
    /// promoted. The warning says since when writes are missing.
    /// </summary>
    /// <remarks>DRBD resource of which no copy has all acknowledged writes, since when they are missing, and the remedy</remarks>
    public const string ReplicaLost = "replica-lost";

    /// <summary>
    /// DRBD is <c>StandAlone</c>, after a <see href="guides/drbd.md#a-lost-copy-or-a-split-brain">split-brain</see> or a manual
    /// disconnect.
    /// </summary>
    /// <remarks>DRBD resource that no longer tries to connect, and the remedy</remarks>
    public const string ReplicaSplit = "replica-split";

    /// <summary>
    /// A DRBD copy has <see href="guides/drbd.md#a-lost-copy-or-a-split-brain">no up-to-date peer</see>, or is not up to date itself.
    /// </summary>
    /// <remarks>DRBD resource that is not in sync, its disk states, and the remedy</remarks>
    public const string ReplicaDegraded = "replica-degraded";

    /// <summary>A call of a <see href="resources.md#coordinated-clones">coordinated clone</see> failed.</summary>
    /// <remarks>resource, and the call of a Pacemaker tool that its OCF agent made and this agent refused</remarks>
    public const string ToolRefused = "tool-refused";

    /// <summary>A PostgreSQL or Redis standby has not kept up for 6 s, or is not connected.</summary>
    public const string CopyBehind = "copy-behind";

    /// <summary>
    /// A PostgreSQL copy <see href="guides/postgresql.md#get-back-to-two-copies">cannot follow the primary</see>, and stays stopped.
    /// </summary>
    public const string CopyNeedsRebuild = "copy-needs-rebuild";

    /// <summary>
    /// A database has no primary, because <see href="resources.md#which-copy-is-promoted">no running copy is known to have every
    /// acknowledged write</see>.
    /// </summary>
    public const string NoCurrentCopy = "no-current-copy";

    /// <summary>
    /// A primary has had fewer standbys than its commits need for 6 s, cannot save its data, refuses all writes, or
    /// <see href="resources.md#a-primary-whose-disk-hangs">waits for its disk</see>.
    /// </summary>
    public const string CannotCommit = "cannot-commit";

    /// <summary>
    /// A change of the voters waits, because only the absent nodes that the warning names may have the latest attributes or DRBD records.
    /// The previous voters still count. See <see href="guides/backup.md#recover-from-a-permanent-loss-of-quorum">recovery</see>.
    /// </summary>
    /// <remarks>absent voters</remarks>
    public const string RecordsUnconfirmed = "records-unconfirmed";

    /// <summary>The agent has no heartbeat keys.</summary>
    public const string NoKeys = "no-keys";

    /// <summary>The agent has no topology.</summary>
    public const string NoRevision = "no-revision";

    /// <summary>The newest revision does not name this node.</summary>
    public const string NotInTopology = "not-in-topology";

    /// <summary>
    /// The portal or a former peer has told this node that it was <see href="quorum.md#a-removed-node-that-returns">removed or
    /// revoked</see>, so it starts nothing.
    /// </summary>
    /// <remarks>who said so, and why</remarks>
    public const string Dismissed = "dismissed";

    /// <summary>The named machine was removed or has only retired heartbeat keys, and its agent still runs.</summary>
    /// <remarks>nodes</remarks>
    public const string FormerNode = "former-node";

    /// <summary>
    /// <see href="security.md#a-cloned-node">Two machines use this node's identity</see>. The portal adds this warning.
    /// </summary>
    /// <remarks>the address of the machine that it keeps, that of the one that it refuses</remarks>
    public const string Cloned = "cloned";

    /// <summary>
    /// The other node of a pair is alive, but <see href="quorum.md#a-pair-without-heartbeats">heartbeats do not pass</see>.
    /// </summary>
    /// <remarks>peer, and the VIP for which it answers</remarks>
    public const string PeerUnheard = "peer-unheard";

    /// <summary>Heartbeats of another cluster come from a peer's unicast address, usually after a second <c>init</c>.</summary>
    /// <remarks>peer</remarks>
    public const string OtherCluster = "other-cluster";

    /// <summary>The agent cannot open a heartbeat path. A node can <see href="quorum.md#heartbeat-paths">stay off a path</see>.</summary>
    /// <remarks>path: why</remarks>
    public const string PathUnusable = "path-unusable";

    /// <summary>Several heartbeat paths use one interface.</summary>
    /// <remarks>interface: paths</remarks>
    public const string PathsShareWire = "paths-share-wire";

    /// <summary>A router would keep this node's routes after its death.</summary>
    public const string GracefulRestart = "graceful-restart";

    /// <summary>
    /// Another host, with this MAC address, answers for a VIP. A <see href="resources.md#new-vips">new VIP</see> is not started
    /// meanwhile, nor is one on a <see href="quorum.md#a-pair-without-heartbeats">lone node</see>.
    /// </summary>
    /// <remarks>address: MAC</remarks>
    public const string DuplicateAddress = "duplicate-address";

    /// <summary>This interface has a VIP that the agent did not add.</summary>
    /// <remarks>interface: address</remarks>
    public const string ForeignAddress = "foreign-address";

    /// <summary>Within the last minute, the agent missed a deadline by more than half a keepalive.</summary>
    public const string LoopLate = "loop-late";

    /// <summary>
    /// The machine <see href="agent.md#a-machine-that-can-start-no-process">can start no process or thread</see>. Its services go on,
    /// but the agent cannot monitor, start or stop them.
    /// </summary>
    public const string CannotFork = "cannot-fork";

    /// <summary>A drill is dropping heartbeats from these peers.</summary>
    /// <remarks>peers</remarks>
    public const string Drill = "drill";

    /// <summary>
    /// The agent cannot write events to its state directory. It logs them, and keeps 5,000 in memory. Beside <c>disk-low</c>, it is no
    /// problem of its own.
    /// </summary>
    public const string DiskRefuses = "disk-refuses";

    /// <summary>
    /// The file system of the state directory has less than 5% free, and less than 200 MB or 1,000 inodes. Failover uses
    /// <see href="agent.md#a-full-or-failing-disk">reserved space</see>, but your resources may not.
    /// </summary>
    /// <remarks>directory: what is left</remarks>
    public const string DiskLow = "disk-low";

    /// <summary>
    /// The agent cannot write <c>core.json</c>, <see href="agent.md#a-full-or-failing-disk">not even into its reserved space</see>.
    /// </summary>
    /// <remarks>the system's error</remarks>
    public const string StateUnwritable = "state-unwritable";

    /// <summary><c>standby</c> or <c>online</c> is in effect, but a restart of the agent would undo it.</summary>
    /// <remarks>the system's error</remarks>
    public const string StandbyNotStored = "standby-not-stored";

    /// <summary>A file in the <see href="agent.md#state-directory">state directory</see> was unreadable and was set aside.</summary>
    /// <remarks>file: why</remarks>
    public const string StateDamaged = "state-damaged";

    /// <summary>
    /// <see href="everyday.md#edit-while-a-node-is-away">Without a portal</see>, an edit has lost to one from the other side of a
    /// split. The warning names its revision and the lost changes.
    /// </summary>
    public const string RevisionReplaced = "revision-replaced";

    /// <summary>A resource may still be running from before the agent restarted.</summary>
    /// <remarks>resource: why</remarks>
    public const string LeftOver = "left-over";

    /// <summary>An exclusive resource runs here, but the cluster did not start it.</summary>
    /// <remarks>resources, group and remedy</remarks>
    public const string UnorderedCopy = "unordered-copy";

    /// <summary>The group adopted a copy that was started or migrated by hand.</summary>
    /// <remarks>resources, group and advice</remarks>
    public const string CopyAdopted = "copy-adopted";

    /// <summary>
    /// A change of an <see href="placement.md#maintenance-and-unmanaged-groups">unmanaged group</see>, or of a group on a node in
    /// maintenance, has not been applied.
    /// </summary>
    /// <remarks>group</remarks>
    public const string EditDeferred = "edit-deferred";

    /// <summary>Leases that were granted under a longer deadtime have not expired, so a failover would take that long.</summary>
    /// <remarks>the time left</remarks>
    public const string LongLease = "long-lease";

    /// <summary>A node that holds such a lease is unresponsive. Nothing fails over until the lease expires.</summary>
    /// <remarks>peer, the time left</remarks>
    public const string FailoverDelayed = "failover-delayed";

    /// <summary>The agent could not arm the watchdog. systemd holds it unless <c>RuntimeWatchdogSec</c> is 0.</summary>
    /// <remarks>the kernel's words</remarks>
    public const string WatchdogRefused = "watchdog-refused";

    /// <summary>The node holds a VIP on an interface that has no carrier, and has not given its group up.</summary>
    /// <remarks>interface: its VIPs</remarks>
    public const string NoCarrier = "no-carrier";

    /// <summary>
    /// A VIP's network is wider than that of the host's own address, as with <c>/8</c> for <c>/24</c>, and takes destinations from a
    /// route.
    /// </summary>
    /// <remarks>network: interface and route</remarks>
    public const string RouteShadowed = "route-shadowed";

    /// <summary>A condition or resource has failed here three times within 10 minutes, and worked in between.</summary>
    /// <remarks>group/condition or group/resource: how often and why it has failed</remarks>
    public const string Flapping = "flapping";

    /// <summary>A line of <see href="agent.md#settings"><c>agent.conf</c></see> is ignored, or the file cannot be read.</summary>
    /// <remarks>file, line and remedy</remarks>
    public const string BadSetting = "bad-setting";

    /// <summary>
    /// The cluster does not run the <see href="changes.md#run-from-a-file">topology file</see> of this node. The file is broken,
    /// refused, waiting or outdated, or the secret has changed.
    /// </summary>
    /// <remarks>file: why</remarks>
    public const string FileNotApplied = "file-not-applied";

    /// <summary>
    /// Alerts <see href="monitoring.md#delivery-and-retries">do not reach a recipient</see>. A portal reports this for the cluster.
    /// </summary>
    /// <remarks>recipient: why</remarks>
    public const string AlertUndelivered = "alert-undelivered";

    /// <summary>The node has more than 500 warnings or drift entries.</summary>
    public const string ReportTrimmed = "report-trimmed";

    /// <summary>A warning with what it is about.</summary>
    public static string Of(string word, Sentence what) => Sentence.Text($"{word} {what}");

    public static string CodeOf(string warning) => Parts(warning)[0];

    /// <summary>What follows the code; empty if nothing does.</summary>
    public static string DetailOf(string warning) => Parts(warning) is [_, var detail] ? detail : "";

    private static string[] Parts(string? warning) => (warning ?? "").Split(' ', 2);
}
