namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>IPVS allows a method for each server, but a mixture is usually a slip, and health checks pass with any method.</summary>
internal static class MixedForwardingRules
{
    /// <param name="stored">The current revision, whose mixtures are known to work; null for a new cluster.</param>
    public static void Check(ClusterTopology topology, ClusterTopology? stored, Findings findings)
    {
        var known = (stored?.VirtualServices ?? []).SelectMany(Ways, (service, way) => (service.Name, way)).ToHashSet();
        foreach (var (i, service) in topology.VirtualServices.Index())
        {
            var ways = Ways(service).ToList();
            var methods = ways.Select(way => way.Method).Distinct().ToList();
            if (methods.Count < 2 || ways.TrueForAll(way => known.Contains((service.Name, way))))
                continue;
            var words = string.Join(", ", methods.Select(method => method.ToString().ToLowerInvariant()));
            findings.Warning($"/virtualServices/{i}/realServers", "mixed-forwarding",
                $"{service.Name} mixes the forwarding methods {words}. Check that each real server is prepared for its own method.");
        }
    }

    private static IEnumerable<(string Address, ForwardingMethod Method)> Ways(VirtualService service) => service.RealServers
        .Where(server => !OmittedForwarding.IsLoopback(server.Address))
        .Select(server => (server.Address, server.Forwarding));
}
