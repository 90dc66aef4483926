namespace ClusterPortal.Shared.Contracts;

/// <summary>Values of <see cref="ClusterProblem.Code"/>. docs/troubleshooting.md describes each.</summary>
public static class ProblemCode
{
    public const string RevisionUnknown = "revision-unknown";
    public const string WaitingForAgents = "waiting-for-agents";
    public const string ClusterSilent = "cluster-silent";
    public const string Observing = "observing";
    public const string NoQuorum = "no-quorum";
    public const string QuorumTwice = "quorum-twice";
    public const string NoCoordinator = "no-coordinator";
    public const string PreviousQuorumRule = "previous-quorum-rule";

    public const string NodeLost = "node-lost";
    public const string NodePartitioned = "node-partitioned";
    public const string NodeObserving = "node-observing";
    public const string NodeStandby = "node-standby";
    public const string NodeMaintenance = "node-maintenance";
    public const string NoAgent = "no-agent";
    public const string HostUnready = "host-unready";
    public const string AgentAway = "agent-away";
    public const string RevisionBehind = "revision-behind";
    public const string PingLost = "ping-lost";
    public const string PingGroupDown = "ping-group-down";
    public const string PathDown = "path-down";
    public const string FenceDeviceDown = "fence-device-down";

    public const string GroupDown = "group-down";
    public const string GroupBlocked = "group-blocked";
    public const string GroupTwice = "group-twice";
    public const string GroupFailed = "group-failed";
    public const string GroupIncomplete = "group-incomplete";
    public const string ResourceImpaired = "resource-impaired";
    public const string GroupPinned = "group-pinned";
    public const string CloneIncomplete = "clone-incomplete";
    public const string AddressNowhere = "address-nowhere";
    public const string AddressTwice = "address-twice";
    public const string ConditionFailed = "condition-failed";
    public const string NoStandby = "no-standby";

    public const string NotServed = "not-served";
    public const string PartlyServed = "partly-served";
    public const string LinkSilent = "link-silent";
    public const string RoutesDiffer = "routes-differ";

    public const string ServiceDead = "service-dead";
    public const string ServerDown = "server-down";
    public const string ServerLost = "server-lost";
    public const string CertificateExpired = "certificate-expired";
    public const string ServersUnreachable = "servers-unreachable";
    public const string TableDrift = "table-drift";
    public const string TableRefused = "table-refused";
    public const string NotBalanced = "not-balanced";

    public const string RoutingDown = "routing-down";
    public const string PeeringDown = "peering-down";
    public const string PeeringUnknown = "peering-unknown";
    public const string NotAnnounced = "not-announced";
    public const string StrayRoute = "stray-route";
    public const string DeliveryFailed = "delivery-failed";
    public const string FewerDirectors = "fewer-directors";
    public const string TablesDiffer = "tables-differ";
    public const string SyncUnheard = "sync-unheard";

    public const string NotAttached = "not-attached";
    public const string AttachUnknown = "attach-unknown";
    public const string ProbePortClosed = "probe-port-closed";
}
