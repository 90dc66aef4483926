using ClusterPortal.Agent.Linux;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// When IPv6 forwarding is turned on, the kernel deletes the default routes that it has from router advertisements, and ignores further
/// ones. Only an interface with accept_ra=2 is spared (rt6_purge_dflt_routers).
/// </summary>
internal static class RouterAdvertisements
{
    /// <summary>The plan, with accept_ra=2 for each interface that accepted advertisements before the plan turned forwarding on.</summary>
    public static ForwardingPlan KeepIn(ForwardingPlan plan, IKernel kernel, DirectorNotes changed)
    {
        if (!plan.Settings.ContainsKey(ForwardingPlan.Ipv6Forwarding))
            return plan;
        var settings = new SortedDictionary<string, string>(plan.Settings.ToDictionary(StringComparer.Ordinal), StringComparer.Ordinal);
        foreach (var link in kernel.Links.List().Where(link => !link.Loopback))
        {
            var name = $"net/ipv6/conf/{link.Name}/accept_ra";
            var accepts = kernel.Settings.Read($"net/ipv6/conf/{link.Name}/forwarding") == "0" && kernel.Settings.Read(name) == "1";
            if (accepts || changed.Settings.ContainsKey(name))
                settings[name] = "2";
        }

        return plan with { Settings = settings };
    }
}
