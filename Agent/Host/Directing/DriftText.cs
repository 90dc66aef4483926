using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>What differs between a table and the operation that would put it right, field by field.</summary>
public static class DriftText
{
    public static IEnumerable<Sentence> Of(IpvsTable actual, IpvsOperation repair)
    {
        var service = IpvsadmText.Local(repair.ServiceKey);
        var entry = actual.Services.FirstOrDefault(s => s.Service.Key == repair.ServiceKey);
        switch (repair)
        {
            case AddService:
                return [$"{service}: is missing"];
            case AddDestination { Destination: var d }:
                return [$"{service}, server {IpvsCompiler.Endpoint(d.Key)}: is missing"];
            case DeleteService:
                return [$"{service}: is not in the topology"];
            case DeleteDestination { Destination: var key }:
                return [$"{service}, server {IpvsCompiler.Endpoint(key)}: is not in the topology"];
            case EditService { Service: var wanted } when entry is not null:
                return Differences($"{service}", Fields(entry.Service), Fields(wanted));
            case EditDestination { Destination: var wanted } when entry?.Destinations.FirstOrDefault(d => d.Key == wanted.Key) is { } now:
                return Differences($"{service}, server {IpvsCompiler.Endpoint(wanted.Key)}", Fields(now), Fields(wanted));
            default:
                return [];
        }
    }

    private static IEnumerable<Sentence> Differences(
        Sentence where, IEnumerable<(Sentence Name, string Value)> actual, IEnumerable<(Sentence Name, string Value)> wanted) =>
        actual.Zip(wanted).Where(p => p.First.Value != p.Second.Value)
            .Select(p => (Sentence)$"{where}: {p.First.Name} is {p.First.Value}, expected {p.Second.Value}");

    private static IEnumerable<(Sentence Name, string Value)> Fields(IpvsService service) =>
    [
        ($"scheduler", service.Scheduler),
        ($"flags", service.Flags.ToString()),
        ($"persistence", Number(service.PersistenceTimeout)),
        ($"netmask", IpvsadmText.MaskText(service) ?? "none"),
        ($"persistence engine", service.PersistenceEngine ?? "none"),
    ];

    private static IEnumerable<(Sentence Name, string Value)> Fields(IpvsDestination destination) =>
    [
        ($"forwarding", IpvsadmText.Forward(destination.Forwarding)),
        ($"weight", Number(destination.Weight)),
        ($"upper threshold", Number(destination.UpperThreshold)),
        ($"lower threshold", Number(destination.LowerThreshold)),
        ($"tunnel", IpvsadmText.Tunnel(destination)),
    ];

    private static string Number(uint value) => value.ToString(CultureInfo.InvariantCulture);
}
