using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Tables and operations as reports and words.</summary>
public static class TableText
{
    /// <summary>e.g. <c>add server 192.168.2.252:80 to 192.168.2.254:80</c>.</summary>
    public static Sentence Describe(IpvsOperation operation) => operation switch
    {
        AddService => $"add service {IpvsadmText.Local(operation.ServiceKey)}",
        EditService => $"edit service {IpvsadmText.Local(operation.ServiceKey)}",
        DeleteService => $"delete service {IpvsadmText.Local(operation.ServiceKey)}",
        AddDestination { Destination: var d } =>
            $"add server {IpvsCompiler.Endpoint(d.Key)} to {IpvsadmText.Local(operation.ServiceKey)}",
        EditDestination { Destination: var d } =>
            $"edit server {IpvsCompiler.Endpoint(d.Key)} of {IpvsadmText.Local(operation.ServiceKey)}",
        DeleteDestination { Destination: var d } =>
            $"delete server {IpvsCompiler.Endpoint(d)} from {IpvsadmText.Local(operation.ServiceKey)}",
        _ => Sentence.Verbatim(operation.GetType().Name),
    };

    /// <param name="refused">What the kernel refuses of a service.</param>
    public static TableReport Report(TableKind kind, DeclaredServices services, IpvsReading reading,
        Func<IpvsServiceKey, IReadOnlyList<Sentence>> refused, DateTimeOffset readAt)
    {
        if (kind == TableKind.None)
            return new TableReport();
        var there = reading.Table.Services.Select(s => s.Service.Key).ToHashSet();
        // A service that the kernel refuses is shown too: empty, with the reason.
        var missing = services.All.Where(s => !there.Contains(s.Key) && refused(s.Key).Count > 0)
            .Select(s => IpvsCompiler.Compile(s.Service, (_, _) => true) with { Destinations = [] });
        var rows = reading.Table.Services.Where(s => !IpvsProbe.IsOwn(s.Service.Key)).Concat(missing)
            .Select(s => Service(services, reading, s)
                with
            { Refused = [.. refused(s.Service.Key).Select(Sentence.Text)], ReadAt = readAt });
        return new TableReport { Kind = kind, Services = [.. rows] };
    }

    private static ServiceReport Service(DeclaredServices services, IpvsReading reading, IpvsServiceEntry entry)
    {
        var key = entry.Service.Key;
        var declared = services.Find(key);
        return new ServiceReport
        {
            Name = declared?.Service.Name,
            Protocol = IpvsadmText.Protocol(key),
            Local = IpvsadmText.Local(key),
            Scheduler = entry.Service.Scheduler,
            Flags = IpvsadmText.Flags(entry.Service),
            Statistics = reading.Services.GetValueOrDefault(key),
            Destinations = [.. entry.Destinations.Select(d => Destination(reading, key, d, isFallback: d.Key == declared?.Fallback))],
        };
    }

    private static DestinationReport Destination(IpvsReading reading, IpvsServiceKey service, IpvsDestination destination, bool isFallback)
    {
        var counters = reading.Destinations.GetValueOrDefault((service, destination.Key));
        return new DestinationReport
        {
            Remote = IpvsCompiler.Endpoint(destination.Key),
            Forward = IpvsadmText.Forward(destination.Forwarding),
            Weight = destination.Weight,
            ActiveConnections = counters?.ActiveConnections ?? 0,
            InactiveConnections = counters?.InactiveConnections ?? 0,
            PersistentConnections = counters?.PersistentConnections ?? 0,
            Statistics = counters?.Statistics,
            Fallback = isFallback,
        };
    }
}
