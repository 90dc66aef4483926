using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// The OCF and fence agents that cannot work without Pacemaker or corosync, and what to use instead. Read from the scripts of
/// resource-agents 4.12, fence-agents 4.12 and Pacemaker 2.1. An agent that is not named here runs as it is.
/// </summary>
public static class AgentSupport
{
    /// <summary>Null if the agent works with these parameters; otherwise why it does not, and the alternative.</summary>
    /// <param name="promotable">It runs with a primary and secondaries.</param>
    public static Sentence? OfOcf(string provider, string type, IReadOnlyDictionary<string, string> parameters, bool promotable = false)
    {
        var instead = provider switch
        {
            "heartbeat" => ForChecks(type) ?? ForStorage(type, parameters) ?? ForServices(type, parameters, promotable),
            "pacemaker" => ForChecks(type) ?? ForStorage(type, parameters),
            "ocfs2" or "lvm2" => ForStorage(type, parameters),
            "suse" => ForServices(type, parameters, promotable),
            _ => null,
        };
        return instead is null ? null : Unsupported($"ocf:{provider}:{type}", instead);
    }

    /// <summary>The promotable agents that are known to need nothing of Pacemaker but their promotion score.</summary>
    public static bool NeedsOnlyScore(string type) => type is "drbd" or "conntrackd" or "Stateful" or "Dummy";

    /// <summary>DLM gets its members from corosync, however it is started. Null if the resource neither is nor uses DLM.</summary>
    internal static Sentence? OfLockManager(Resource resource)
    {
        var (name, options) = resource switch
        {
            FilesystemResource mount => (mount.FsType, mount.Options),
            OcfResource { Type: "Filesystem", Parameters: var given } =>
                (given.GetValueOrDefault("fstype"), given.GetValueOrDefault("options")),
            SystemdResource service => (Path.GetFileNameWithoutExtension(service.Unit), null),
            LsbResource script => (Path.GetFileName(script.Script), null),
            _ => (null, null),
        };
        return name switch
        {
            "gfs" or "gfs2" or "dlm" when options?.Contains("lock_nolock", StringComparison.Ordinal) != true => Unsupported(name, Ocfs2()),
            "clvm" or "clvmd" or "lvm2-clvmd" => Unsupported(name, SingleOwnerLvm()),
            _ => null,
        };
    }

    /// <summary>Null if the device's agent works as it is configured; otherwise why it does not, and the alternative.</summary>
    public static Sentence? OfFence(FenceDevice device)
    {
        var instead = device.Agent switch
        {
            "fence_scsi" when device.PlugParameter != "key" || !device.Nodes.All(device.Plugs.ContainsKey) =>
                (Sentence)$"Set plugParameter to key, and give each node a reservation key of its own in plugs.",
            "fence_compute" or "fence_evacuate" => (Sentence)$"Fence the host with its own power device, such as fence_ipmilan.",
            "fence_legacy" => (Sentence)$"Use the fence_* agent for the same hardware.",
            "fence_watchdog" => (Sentence)$"Start the agent on each node with --watchdog.",
            "fence_ack_manual" => (Sentence)$"Confirm that a node is off in the dashboard or with confirm-fenced.",
            _ => null,
        };
        return instead is null ? null : Unsupported(device.Agent, instead);
    }

    /// <summary>As a promotable clone, this agent of the provider heartbeat works if the clone is coordinated.</summary>
    public static bool NeedsCoordination(string type) => type is "pgsqlms" or "pgsql" or "redis" or "mariadb" or "galera";

    /// <summary>Two primaries of these would accept conflicting writes.</summary>
    internal static bool HasOnePrimary(string type) => type is "pgsql" or "pgsqlms" or "redis" or "mysql" or "mariadb" or "db2" or "drbd";

    private static Sentence Unsupported(string agent, Sentence instead) =>
        $"{agent} needs Pacemaker or corosync and is not supported as configured. {instead}";

    /// <summary>These only publish node attributes for location rules, or watch Pacemaker itself.</summary>
    private static Sentence? ForChecks(string type) => type switch
    {
        "ping" or "ethmonitor" => (Sentence)$"Run it in a script condition, with clusterportal-agent ocf-check.",
        "pingd" => (Sentence)$"Use a ping group, or a script condition on the group.",
        "ifspeed" => (Sentence)$"Use an interface condition on the group.",
        "ovsmonitor" or "storage-mon" or "SysInfo" or "HealthCPU" or "HealthIOWait" or "HealthSMART" =>
            (Sentence)$"Use a script condition on the group.",
        "attribute" or "NodeUtilization" or "lxd-info" or "machine-info" =>
            (Sentence)$"Remove it, and place groups with preferences and constraints.",
        "ClusterMon" => (Sentence)$"Use the dashboard, alerts or the group's notify commands.",
        "remote" => (Sentence)$"Install the agent on that machine and add it as a node.",
        _ => null,
    };

    private static Sentence? ForStorage(string type, IReadOnlyDictionary<string, string> parameters) => type switch
    {
        "controld" or "o2cb" => Ocfs2(),
        "clvm" or "clvmd" or "lvmlockd" => SingleOwnerLvm(),
        "LVM-activate" when parameters.GetValueOrDefault("vg_access_mode") is "lvmlockd" or "clvmd" => SingleOwnerLvm(),
        "sg_persist" or "mpathpersist" => (Sentence)$"Protect the disk with a fence_scsi or fence_mpath fence device.",
        _ => null,
    };

    private static Sentence Ocfs2() => $"Run OCFS2 on its own o2cb stack and mount it with a filesystem clone. GFS2 cannot be used.";

    private static Sentence SingleOwnerLvm() => $"Activate the volume group on one node, with LVM-activate and vg_access_mode=system_id.";

    /// <summary>These keep replication state or cloud identifiers in Pacemaker's cluster-wide attributes.</summary>
    private static Sentence? ForServices(string type, IReadOnlyDictionary<string, string> parameters, bool promotable) => type switch
    {
        "mariadb" or "redis" when promotable => Coordinate(),
        "pgsql" when parameters.GetValueOrDefault("rep_mode") is "sync" or "async" => Coordinate(),
        "pgsqlms" or "galera" => Coordinate(),
        "mysql" or "db2" when promotable => OneInstance(),
        "SAPHana" or "SAPHanaController" or "SAPHanaTopology" => OneInstance(),
        "rabbitmq-cluster" or "rabbitmq-server-ha" =>
            (Sentence)$"Let the service manage its own cluster, and put a virtual service with a health check in front of it.",
        "SAPInstance" when parameters.GetValueOrDefault("IS_ERS")?.ToLowerInvariant() is "true" or "yes" or "on" or "1" =>
            (Sentence)$"Use Standalone Enqueue Server 2 without IS_ERS, and keep the two instances apart with a constraint.",
        "openstack-info" or "openstack-cinder-volume" or "openstack-floating-ip" or "openstack-virtual-ip"
            or "azure-events" or "azure-events-az" => (Sentence)$"Call the cloud's own client from a command resource or a condition.",
        _ => null,
    };

    private static Sentence Coordinate() => $"Make it a promotable clone with coordinated: true.";

    private static Sentence OneInstance() => $"Run one instance without replication, on DRBD or shared storage.";
}
