using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>How long a drained or removed real server keeps its connections.</summary>
internal static class Drains
{
    /// <summary>A UDP flow does not end while its client sends, so only the replies that are under way are waited for.</summary>
    public static int SecondsFor(VirtualService service) =>
        service.DrainSeconds ?? (service is { Fwmark: null, Protocol: IpvsProtocol.Udp } ? 2 : 300);

    /// <summary>0: the change ends these connections at once.</summary>
    public static int SecondsFor(HurtConnections hurt, ClusterTopology after) =>
        hurt.Why == "server-removed" && after.VirtualServices.FirstOrDefault(one => one.Name == hurt.Service) is { } service
            ? SecondsFor(service)
            : 0;

    public static IEnumerable<string> Notes(IEnumerable<HurtConnections> all, ClusterTopology after) =>
        from hurt in all.Take(ProblemLimits.Most)
        let seconds = SecondsFor(hurt, after)
        where seconds > 0
        select Sentence.Text($"{hurt.RealServer} of {hurt.Service} is drained for up to {seconds} s. Only connections that remain break.");
}
