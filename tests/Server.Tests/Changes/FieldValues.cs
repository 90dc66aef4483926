using System.Reflection;
using System.Text.Json;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>The values that an administrator gives a single field. Flags and enumerations take all of theirs, and need no row.</summary>
internal static class FieldValues
{
    /// <summary>These have edits of their own, change only together with other fields, or are set by the portal.</summary>
    private static readonly HashSet<string> Tied =
    [
        "ClusterTopology.Nodes", "Group.Disabled", "Group.Unmanaged", "Node.Maintenance", "Node.OutOfService", "Resource.OnEveryMember",
        "Resource.Disabled", "ClusterTopology.Incomplete",
    ];

    /// <summary>By type and field, or by the field alone: alternatives in JSON, where # is a new number.</summary>
    private static readonly Dictionary<string, string> Rows = new(StringComparer.Ordinal)
    {
        ["ClusterTopology.Routing"] = "{'daemon':'bird'}",
        ["Timing.InitdeadMs"] = "8000|10000",
        ["Timing.HoldMs"] = "0|20000",
        ["Failback.AfterMs"] = "2000|5000",
        ["Failback"] = "{'mode':'on'}|{'mode':'off'}|{'mode':'after','afterMs':3000}",
        ["Alerts.Mail"] = "[]|['ops#@example.net']",
        ["Alerts.Webhooks"] = "[]|['https://example.net/#']",
        ["Alerts.Command"] = "['/usr/local/bin/alert#']",
        ["Node.Roles"] = "['director']|['member']|['director','real-server']",
        ["Node.Interfaces"] = "{'eth0':'ens#'}",
        ["NodeAddress.Address"] = "'10.78.1.#'",
        ["HeartbeatPath.Network"] = "'10.78.0.0'",
        ["MulticastGroup"] = "'239.0.0.#'",
        ["Baud"] = "9600|115200",
        ["Ttl"] = "1|2",
        ["Port"] = "8#",
        ["Interface"] = "'eth0'|'eth2'",
        ["Device"] = "'/dev/disk#'",
        ["PingGroup.Addresses"] = "['10.77.3.#']",
        ["PingGroup.Name"] = "'ping#'",
        ["HeartbeatPath.Name"] = "'path#'",
        ["Peerings"] = "[]|['peer#']",
        ["ClaimSeconds"] = "5|10",
        ["Socket"] = "'/run/bgp#'",
        ["Nodes"] = "[]|['n1']|['n2']|['n1','n2']",
        ["FenceDevice.Name"] = "'switch#'",
        ["FenceDevice.Agent"] = "'fence_apc'|'fence_ipmilan'",
        ["FenceDevice.Parameters"] = "{'ip':'10.77.4.#'}",
        ["FenceDevice.SecretParameters"] = "['ip']",
        ["Plugs"] = "{}|{'n1':'#'}",
        ["Attempts"] = "1|3",
        ["DelayMs"] = "0|20",
        ["NodeDelaysMs"] = "{'n1':20}",
        ["RandomDelayMs"] = "20",
        ["PlugParameter"] = "'port'",
        ["AgentAction"] = "'off'",
        ["FenceLevel.Name"] = "'level#'",
        ["Group.Preferences"] = "[]|[{'node':'n1','score':100},{'node':'n2','score':50}]|[{'node':'n2','score':-1}]",
        ["NodePreference.Node"] = "'n1'|'n2'|'n3'",
        ["Score"] = "-1|0|50|200",
        ["Stickiness"] = "0|60|500",
        ["ScoreRange"] = "{'lowest':1,'highest':254}",
        ["Lowest"] = "0|60",
        ["Highest"] = "80|254",
        ["MigrationThreshold"] = "1|3",
        ["FailureTimeoutMs"] = "0|600000",
        ["ProbePort"] = "9#",
        ["Notify"] = "[{'on':'start','command':['/bin/hook']}]",
        ["WaitMs"] = "100|200",
        ["ClientCheck"] = "{'type':'connect','port':80}",
        ["Command"] = "['/bin/program#']",
        ["User"] = "'nobody'",
        ["IntervalMs"] = "1000|2000",
        ["TimeoutMs"] = "1000|2000",
        ["NodeCondition.Name"] = "'check#'",
        ["NodeCondition.Weight"] = "0|-150|20|150",
        ["Rise"] = "1|2",
        ["Fall"] = "1|3",
        ["Process"] = "'daemon#'",
        ["Arguments"] = "[]|['#']",
        ["Minimum"] = "1|2",
        ["Maximum"] = "8",
        ["Unit"] = "'unit#.service'",
        ["FileCondition.Path"] = "'/run/track#'",
        ["PortCondition.Address"] = "'127.0.0.#'",
        ["HttpCondition.Request"] = "'/page#'",
        ["StartTimeoutMs"] = "15000|20000",
        ["MonitorIntervalMs"] = "9000|10000",
        ["MonitorTimeoutMs"] = "5000|20000",
        ["IpResource.Address"] = "'10.77.2.#'",
        ["PrefixLength"] = "24|32",
        ["Label"] = "'v#'",
        ["Broadcast"] = "'10.77.0.255'",
        ["ArpBurst"] = "1|5",
        ["Attach"] = "['/bin/attach#']",
        ["VirtualMac"] = "{'address':'00:00:5e:00:01:01','device':'vmac#'}",
        ["VirtualMac.Address"] = "'00:00:5e:00:01:02'|'00:00:5e:00:01:03'",
        ["VirtualMac.Device"] = "'vmac#'",
        ["DirectorResource.VirtualServices"] = "[]|['http']",
        ["SyncDaemon"] = "{'interface':'eth1'}",
        ["DirectorResource.Timeouts"] = "{'tcpSeconds':7200}",
        ["TcpSeconds"] = "900|7200",
        ["TcpFinSeconds"] = "30|120",
        ["UdpSeconds"] = "30|300",
        ["SyncId"] = "#",
        ["MaxLength"] = "0|1400",
        ["SyncDaemon.Group"] = "'224.0.0.82'",
        ["Script"] = "'script#'",
        ["Provider"] = "'heartbeat'|'site'",
        ["OcfResource.Type"] = "'app#'",
        ["OcfResource.SecretParameters"] = "['version']",
        ["Directory"] = "'/srv/data#'",
        ["FsType"] = "'ext4'|'xfs'",
        ["Options"] = "'noatime'",
        ["Config"] = "'/etc/guest#.xml'",
        ["Hypervisor"] = "'qemu:///system'|'xen:///system'",
        ["MigrationUri"] = "'qemu+ssh://{node}/system'",
        ["MigrateTimeoutMs"] = "60000",
        ["Destination"] = "'10.80.#.0/24'",
        ["Via"] = "'10.77.0.1'",
        ["Table"] = "#",
        ["TableName"] = "'table#'",
        ["Metric"] = "#",
        ["Source"] = "'10.77.0.2'",
        ["Start"] = "['/bin/start#']",
        ["Stop"] = "['/bin/stop#']",
        ["Monitor"] = "[]|['/bin/monitor#']",
        ["RuleResource.Priority"] = "1#",
        ["From"] = "'10.81.#.0/24'",
        ["To"] = "'10.82.#.0/24'",
        ["RuleResource.Fwmark"] = "#",
        ["IncomingInterface"] = "'eth0'",
        ["OutgoingInterface"] = "'eth0'",
        ["VirtualService.Name"] = "'service#'",
        ["Scheduler"] = "'wlc'|'rr'|'mh'",
        ["SchedulerFlags"] = "[]|['mh-port']|['flag-1']",
        ["Persistence"] = "{'timeoutSeconds':300}",
        ["TimeoutSeconds"] = "#",
        ["Netmask"] = "'255.255.255.0'",
        ["Engine"] = "'sip'",
        ["Fallback"] = "{'address':'10.77.5.#','port':80}",
        ["FallbackCommand"] = "['/bin/sorry']",
        ["MinimumServers"] = "2",
        ["DrainSeconds"] = "5",
        ["SlowStartSeconds"] = "5",
        ["Check"] = "{'type':'ping'}|{'type':'negotiate','service':'http'}",
        ["FallbackServer.Address"] = "'10.77.5.#'",
        ["RealServer.Name"] = "'server#'",
        ["RealServer.Address"] = "'10.77.5.#'",
        ["Tunnel"] = "{'type':'ipip'}|{'type':'gue','port':6080}",
        ["UpperThreshold"] = "0|1000",
        ["LowerThreshold"] = "0|10",
        ["HealthCheck.Address"] = "'10.77.5.#'",
        ["Service"] = "'http'|'dns'|'simpletcp'",
        ["FailureCount"] = "1|2",
        ["RecoveryCount"] = "1|2",
        ["Request"] = "'page#'",
        ["Receive"] = "'answer#'",
        ["VirtualHost"] = "'example.net'",
        ["Method"] = "'GET'|'HEAD'",
        ["Login"] = "'login#'",
        ["Password"] = "'password-#'",
        ["Secret"] = "'shared-secret-#'",
        ["Database"] = "'database#'",
        ["ConnectsPerNegotiate"] = "0|3",
        ["MaintenanceFolder"] = "'/run/maintenance'",
        ["RetryIntervalMs"] = "500",
        ["Statuses"] = "'200-299'",
        ["Redirects"] = "2",
        ["RecordType"] = "'A'",
    };

    public static bool Has(PropertyInfo field) => !Tied.Contains(TopologyParts.NameOf(field))
        && (TypeOf(field) == typeof(bool) || TypeOf(field).IsEnum || RowOf(field) is not null);

    public static object? Draw(PropertyInfo field, object? now, Prng random, int number)
    {
        if (now is not null && random.OneIn(3) && new NullabilityInfoContext().Create(field).WriteState == NullabilityState.Nullable)
            return null;
        var type = TypeOf(field);
        return type == typeof(bool) ? now is bool flag ? !flag : !random.OneIn(3)
            : type.IsEnum ? random.Pick(Enum.GetValues(type).Cast<object>().ToList())
            : JsonSerializer.Deserialize(
                random.Pick(RowOf(field)!.Split('|')).Replace('\'', '"').Replace("#", $"{number}", StringComparison.Ordinal),
                field.PropertyType, ContractJson.Default);
    }

    private static Type TypeOf(PropertyInfo field) => Nullable.GetUnderlyingType(field.PropertyType) ?? field.PropertyType;

    private static string? RowOf(PropertyInfo field) =>
        Rows.GetValueOrDefault(TopologyParts.NameOf(field)) ?? Rows.GetValueOrDefault(field.Name);
}
