using static ClusterPortal.Shared.Contracts.ProblemCode;

namespace ClusterPortal.Client.Model.Manual;

/// <summary>The section of the manual that explains a page of the dashboard, or a problem.</summary>
public static class ManualLinks
{
    /// <param name="section">The page's name in its address.</param>
    public static string OfPage(string section) => ManualFiles.Root + section switch
    {
        "map" => "/dashboard#run-a-cluster",
        "groups" => "/placement",
        "nodes" => "/agent",
        "services" or "drift" => "/load-balancing",
        "connectivity" => "/quorum#heartbeat-paths",
        "events" => "/events",
        "failover" or "operations" => "/dashboard#pages",
        "what-if" => "/dashboard#predict-and-rehearse-failures",
        "topology" or "settings" => "/topology",
        "alerts" or "alerting" => "/monitoring#alerts",
        "revisions" => "/changes",
        "new" => "#set-up",
        "import" => "/guides/migration",
        "access" or "password" => "/security#users-and-tokens",
        "audit" => "/security#audit-log",
        _ => "",
    };

    /// <param name="code">A problem's code or a node's warning.</param>
    public static string OfProblem(string code) => ManualFiles.Root + code switch
    {
        NoQuorum => "/quorum#without-quorum",
        QuorumTwice or PreviousQuorumRule => "/quorum#quorum-policy",
        AddressTwice or GroupTwice => "/quorum#a-pair-without-heartbeats",
        NodePartitioned => "/quorum#a-node-that-was-cut-off",
        PathDown or NoCoordinator => "/quorum#heartbeat-paths",
        NodeLost => "/placement#when-a-node-is-unresponsive",
        NodeMaintenance => "/placement#maintenance-and-unmanaged-groups",
        PingLost or PingGroupDown => "/placement#ping-groups",
        ConditionFailed => "/placement#conditions",
        GroupDown or GroupBlocked or CloneIncomplete => "/placement#why-a-group-is-waiting",
        GroupFailed => "/placement#when-a-resource-fails",
        GroupIncomplete => "/placement#when-a-revision-changes-a-group",
        NoStandby => "/placement#how-a-node-is-chosen",
        DeliveryFailed => "/placement#nodes-that-traffic-does-not-reach",
        NodeStandby => "/everyday#patch-and-reboot-each-node",
        GroupPinned => "/everyday#move-a-group-and-release-it",
        WaitingForAgents or NoAgent => "/tutorial#3-install-the-agents",
        ClusterSilent or AgentAway or RevisionBehind => "/agent#while-the-portal-is-down",
        FenceDeviceDown => "/fencing#device-checks",
        AddressNowhere => "/resources#vips",
        HostUnready or ResourceImpaired => "/resources",
        NotServed or PartlyServed or LinkSilent => "/served#the-tests",
        RoutesDiffer => "/served#routes",
        ServiceDead or ServerDown or ServersUnreachable or CertificateExpired => "/load-balancing#health-checks",
        ServerLost => "/load-balancing#when-a-real-servers-node-is-lost",
        TableDrift or TableRefused or NotBalanced => "/load-balancing#the-table",
        SyncUnheard => "/load-balancing#keeping-connections-across-a-failover",
        RevisionUnknown => "/guides/backup#restore-the-portal",
        Observing or NodeObserving => "/guides/migration",
        RoutingDown or PeeringDown or PeeringUnknown or NotAnnounced or StrayRoute => "/guides/routed",
        FewerDirectors or TablesDiffer => "/guides/routed#active-active-directors",
        NotAttached or AttachUnknown or ProbePortClosed => "/guides/cloud",
        _ => "/troubleshooting#" + Uri.EscapeDataString(code),
    };
}
