using System.Net;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Linux.Ipvs;

/// <summary>What an operation asks, and why the kernel refuses it, in words.</summary>
internal static class IpvsText
{
    public static string Of(IpvsOperation operation) => operation switch
    {
        AddService => $"add service {Of(operation.ServiceKey)}",
        EditService => $"edit service {Of(operation.ServiceKey)}",
        DeleteService => $"delete service {Of(operation.ServiceKey)}",
        AddDestination { Destination: var d } => $"add destination {Of(d.Key)} to service {Of(operation.ServiceKey)}",
        EditDestination { Destination: var d } => $"edit destination {Of(d.Key)} of service {Of(operation.ServiceKey)}",
        DeleteDestination { Destination: var key } => $"delete destination {Of(key)} of service {Of(operation.ServiceKey)}",
        _ => operation.ToString(),
    };

    /// <summary>What the errno means for this operation (net/netfilter/ipvs/ip_vs_ctl.c); null where its name says it all.</summary>
    public static Sentence? Why(IpvsOperation operation, int errno) => (errno, operation) switch
    {
        (Errno.NotPermitted, _) => $"only root may change the table",
        (Errno.Exists, AddService) => $"the service exists already",
        (Errno.Exists, _) => $"the destination exists already",
        (Errno.NoProcess, _) => $"there is no such service",
        (Errno.NoEntry, AddService { Service: var s }) => Modules(s),
        (Errno.NoEntry, EditService { Service: var s }) => Modules(s),
        (Errno.NoEntry, _) => $"there is no such destination",
        (Errno.Range, _) => $"the weight is at most 2147483647 and the lower threshold not above the upper",
        (Errno.Invalid, AddDestination { Destination: var d }) => Invalid(operation.ServiceKey, d),
        (Errno.Invalid, EditDestination { Destination: var d }) => Invalid(operation.ServiceKey, d),
        (Errno.Invalid, AddService or EditService) when operation.ServiceKey.Ipv6 =>
            $"the netmask of an IPv6 service is a prefix length from 1 to 128",
        _ => null,
    };

    public static string Of(IpvsServiceKey key) => key.Fwmark != 0
        ? $"fwmark {key.Fwmark}{(key.Ipv6 ? " IPv6" : "")}"
        : $"{key.Protocol.ToString().ToLowerInvariant()} {new IPEndPoint(key.Address ?? IPAddress.Any, key.Port)}";

    private static string Of(IpvsDestinationKey key) => new IPEndPoint(key.Address, key.Port).ToString();

    private static Sentence Modules(IpvsService service) => service.PersistenceEngine is { } engine
        ? (Sentence)($"the kernel has no scheduler {service.Scheduler} or no persistence engine {engine}: "
            + $"is ip_vs_{service.Scheduler} or ip_vs_pe_{engine} missing?")
        : (Sentence)$"the kernel has no scheduler {service.Scheduler}: is its module ip_vs_{service.Scheduler} missing?";

    private static Sentence Invalid(IpvsServiceKey service, IpvsDestination destination) =>
        IpvsServiceMessage.IsIpv6(destination.Key.Address) != service.Ipv6
            ? (Sentence)$"only a tunnel reaches a real server of the other address family, and not while a sync daemon runs"
            : (Sentence)$"the real server's address is not a unicast address";
}
