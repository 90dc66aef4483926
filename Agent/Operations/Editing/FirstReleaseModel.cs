using System.Collections;
using System.Collections.Frozen;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>
/// What an agent of the first release can read. The list never changes, so every later addition to the model is noticed.
/// </summary>
public static class FirstReleaseModel
{
    private static readonly FrozenDictionary<string, FrozenSet<string>> Members = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["Alerts"] = "mail webhooks",
        ["CheckType"] = "Command Connect Negotiate Off On Ping",
        ["ClusterTopology"] = "alerts failback fenceDevices groups paths nodes pingGroups virtualServices quorum safety "
            + "description name timing",
        ["CommandResource"] = "monitor start stop",
        ["ConstraintKind"] = "After Apart With",
        ["DirectorResource"] = "virtualServices conntrack drift syncDaemon",
        ["Failback"] = "mode afterMs",
        ["FailbackMode"] = "After Off On",
        ["FailureAction"] = "Block Fence Ignore Restart Standby Stop",
        ["FallbackServer"] = "forwarding port address",
        ["FenceAction"] = "Off Reboot",
        ["FenceDevice"] = "action parameters plugs nodes attempts delayMs timeoutMs agent name",
        ["FilesystemResource"] = "forceUnmount device directory fsType options",
        ["ForwardingMethod"] = "Gate Ipip Masq",
        ["Group"] = "disabled preferredOnly failback constraints preferences resources failureTimeoutMs "
            + "migrationThreshold stickiness name",
        ["GroupConstraint"] = "kind group",
        ["HealthCheck"] = "verifyCertificate type command connectsPerNegotiate failureCount intervalMs recoveryCount "
            + "timeoutMs port database login maintenanceFolder method password receive request secret service "
            + "virtualHost",
        ["HeartbeatPath"] = "baud port ttl kind device interface multicastGroup name",
        ["IpResource"] = "arpBurst prefixLength address broadcast interface label",
        ["IpvsProtocol"] = "Sctp Tcp Udp",
        ["IpvsTunnelChecksum"] = "Checksum None Remote",
        ["IpvsTunnelType"] = "Gre Gue Ipip",
        ["LsbResource"] = "arguments script",
        ["NoQuorumPolicy"] = "Freeze Ignore Stop",
        ["Node"] = "maintenance standby addresses roles priority votes name",
        ["NodeAddress"] = "address path",
        ["NodePreference"] = "score node",
        ["NodeRole"] = "Director Member RealServer",
        ["OcfResource"] = "parameters provider type",
        ["PathKind"] = "Broadcast Multicast Serial Unicast",
        ["Persistence"] = "timeoutSeconds engine netmask",
        ["PingGroup"] = "addresses name",
        ["Quorum"] = "acceptSplitRisk noQuorum policy pingGroup witness",
        ["QuorumPolicy"] = "Majority Ping TwoNode Witness",
        ["RealServer"] = "drain forwarding check port weight lowerThreshold upperThreshold address name tunnel",
        ["Resource"] = "exclusive clone onFail monitorIntervalMs monitorTimeoutMs startTimeoutMs stopTimeoutMs name",
        ["RouteResource"] = "destination interface via",
        ["Safety"] = "Fast Strict",
        ["SyncDaemon"] = "maxLength port syncId ttl group interface",
        ["SystemdResource"] = "unit",
        ["TableDrift"] = "Adopt Ignore Repair",
        ["Timing"] = "deadtimeMs initdeadMs keepaliveMs warntimeMs",
        ["Tunnel"] = "port checksum type",
        ["VirtualService"] = "onePacket quiescent fallback check realServers fallbackCommand schedulerFlags port protocol "
            + "drainSeconds minimumServers slowStartSeconds fwmark persistence address group name scheduler",
        ["VmResource"] = "allowMigrate config hypervisor",
    }.ToFrozenDictionary(type => type.Key, type => type.Value.Split(' ').ToFrozenSet(StringComparer.Ordinal), StringComparer.Ordinal);

    /// <summary>The fields, kinds and values of the topology that the first release lacks.</summary>
    /// <returns>Paths without indexes, such as <c>groups.unmanaged</c> or <c>groups.resources.kind=rule</c>.</returns>
    public static IReadOnlySet<string> Unknown(ClusterTopology topology)
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        // As agents receive it: the canonical form leaves some empty fields out.
        Visit(CanonicalJson.Read(CanonicalJson.Write(topology)), "", found);
        return found;
    }

    private static void Visit(object? value, string path, SortedSet<string> found)
    {
        switch (value)
        {
            case Enum when !Knows(value.GetType(), value.ToString()!):
                found.Add($"{path}={value}");
                break;
            case null or string or ValueType:
                break;
            case IEnumerable items:
                foreach (var item in items)
                    Visit(item, path, found);
                break;
            case Resource when !Members.ContainsKey(value.GetType().Name):
                var kinds = ContractJson.Default.Resource.PolymorphismOptions!.DerivedTypes;
                found.Add($"{path}.kind={kinds.First(kind => kind.DerivedType == value.GetType()).TypeDiscriminator}");
                break;
            default:
                VisitFields(value, path, found);
                break;
        }
    }

    private static void VisitFields(object owner, string path, SortedSet<string> found)
    {
        foreach (var field in ContractJson.Default.Options.GetTypeInfo(owner.GetType()).Properties)
        {
            if (field.Get?.Invoke(owner) is not { } value)
                continue;
            var at = path.Length == 0 ? field.Name : $"{path}.{field.Name}";
            if (Knows(owner.GetType(), field.Name) || (owner is Resource && Knows(typeof(Resource), field.Name)))
                Visit(value, at, found);
            else
                found.Add(at);
        }
    }

    private static bool Knows(Type type, string member) => Members.GetValueOrDefault(type.Name)?.Contains(member) == true;
}
