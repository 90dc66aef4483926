namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// First words of <see cref="NodeReport.Warnings"/>. In parentheses what follows after a blank. Each has a descriptor in Shared/Remedies.
/// </summary>
public static class NodeWarning
{
    /// <summary>The kernel cannot run the VIP filter (nftables, families inet and arp).</summary>
    public const string NoGate = "no-netdev-gate";

    /// <summary>(the kernel's words)</summary>
    public const string GateRefused = "gate-refused";

    public const string NoIpvs = "no-ip-vs";

    /// <summary>(what forwarding needs)</summary>
    public const string Forwarding = "forwarding";

    /// <summary>(what is wrong with a sync daemon)</summary>
    public const string Sync = "sync";

    /// <summary>(DRBD resource, why it accepts no writes, and the remedy)</summary>
    public const string ReplicaFrozen = "replica-frozen";

    /// <summary>(DRBD resource of which no copy has all acknowledged writes, since when they are missing, and the remedy)</summary>
    public const string ReplicaLost = "replica-lost";

    /// <summary>(DRBD resource that no longer tries to connect, and the remedy)</summary>
    public const string ReplicaSplit = "replica-split";

    /// <summary>(DRBD resource that is not in sync, its disk states, and the remedy)</summary>
    public const string ReplicaDegraded = "replica-degraded";

    /// <summary>(resource, and the call of a Pacemaker tool that its OCF agent made and this agent refused)</summary>
    public const string ToolRefused = "tool-refused";
    public const string CopyBehind = "copy-behind";
    public const string CopyNeedsRebuild = "copy-needs-rebuild";
    public const string NoCurrentCopy = "no-current-copy";
    public const string CannotCommit = "cannot-commit";

    /// <summary>(absent voters) A change of the voters waits, because only these may have the latest attributes or DRBD records.</summary>
    public const string RecordsUnconfirmed = "records-unconfirmed";

    public const string NoKeys = "no-keys";
    public const string NoRevision = "no-revision";
    public const string NotInTopology = "not-in-topology";

    /// <summary>(who said so, and why) The node was removed or revoked, so it starts nothing.</summary>
    public const string Dismissed = "dismissed";

    /// <summary>(nodes) They were removed or have only retired keys, and still send heartbeats.</summary>
    public const string FormerNode = "former-node";

    /// <summary>Added by the portal (the address of the machine that it keeps, that of the one that it refuses)</summary>
    public const string Cloned = "cloned";

    /// <summary>(peer, and the VIP for which it answers) It is alive, but heartbeats do not pass.</summary>
    public const string PeerUnheard = "peer-unheard";

    /// <summary>(peer) Heartbeats of another cluster come from its address.</summary>
    public const string OtherCluster = "other-cluster";

    /// <summary>(path: why)</summary>
    public const string PathUnusable = "path-unusable";

    /// <summary>(interface: paths)</summary>
    public const string PathsShareWire = "paths-share-wire";

    /// <summary>The router keeps the routes of this BGP session after the node has died.</summary>
    public const string GracefulRestart = "graceful-restart";

    /// <summary>(address: MAC)</summary>
    public const string DuplicateAddress = "duplicate-address";

    /// <summary>(interface: address) A VIP is on this node, and the agent did not add it.</summary>
    public const string ForeignAddress = "foreign-address";

    /// <summary>A deadline was missed by more than half a keepalive within the last minute.</summary>
    public const string LoopLate = "loop-late";

    /// <summary>(peers)</summary>
    public const string Drill = "drill";

    public const string DiskRefuses = "disk-refuses";

    /// <summary>(directory: what is left)</summary>
    public const string DiskLow = "disk-low";

    /// <summary>(the system's error) The protocol state cannot be written, not even into the space that is reserved for it.</summary>
    public const string StateUnwritable = "state-unwritable";

    /// <summary>(the system's error)</summary>
    public const string StandbyNotStored = "standby-not-stored";

    /// <summary>(file: why)</summary>
    public const string StateDamaged = "state-damaged";

    /// <summary>Without a portal: a revision from the other side of a split has replaced the one that is named.</summary>
    public const string RevisionReplaced = "revision-replaced";

    /// <summary>(resource: why)</summary>
    public const string LeftOver = "left-over";

    /// <summary>(resources, group and remedy)</summary>
    public const string UnorderedCopy = "unordered-copy";

    /// <summary>(resources, group and advice)</summary>
    public const string CopyAdopted = "copy-adopted";

    /// <summary>(group) It is unmanaged, or the node is in maintenance, so a change of its resources has not been applied.</summary>
    public const string EditDeferred = "edit-deferred";

    /// <summary>(the time left) Leases from a revision with a longer deadtime have not expired.</summary>
    public const string LongLease = "long-lease";

    /// <summary>(peer, the time left) A peer that holds such a lease is unresponsive.</summary>
    public const string FailoverDelayed = "failover-delayed";

    /// <summary>(the kernel's words)</summary>
    public const string WatchdogRefused = "watchdog-refused";

    /// <summary>(interface: its VIPs) The node holds them on an interface that carries nothing.</summary>
    public const string NoCarrier = "no-carrier";

    /// <summary>(network: interface and route) A VIP's prefix is shorter than that of the host's own address.</summary>
    public const string RouteShadowed = "route-shadowed";

    /// <summary>(group/condition or group/resource: how often and why it has failed)</summary>
    public const string Flapping = "flapping";

    /// <summary>(file, line and remedy)</summary>
    public const string BadSetting = "bad-setting";

    /// <summary>There were too many warnings or lines of drift: the later ones are left out.</summary>
    public const string ReportTrimmed = "report-trimmed";

    /// <summary>A warning with what it is about.</summary>
    public static string Of(string word, Sentence what) => Sentence.Text($"{word} {what}");

    public static string CodeOf(string warning) => Parts(warning)[0];

    /// <summary>What follows the code; empty if nothing does.</summary>
    public static string DetailOf(string warning) => Parts(warning) is [_, var detail] ? detail : "";

    private static string[] Parts(string? warning) => (warning ?? "").Split(' ', 2);
}
