using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>Removes the VIP filter that a killed agent has left. It would keep any other program from serving those VIPs.</summary>
internal static class ExpiredFilter
{
    /// <summary>An agent's VIP outlives the lease by a few seconds, or by 20 s among very many IPv6 VIPs.</summary>
    private static readonly TimeSpan BeyondLease = TimeSpan.FromSeconds(30);

    /// <summary>The kernel counts lifetimes in whole seconds, and removes expired addresses in batches.</summary>
    private static readonly TimeSpan KernelDelay = TimeSpan.FromSeconds(3);

    /// <param name="deadtime">That of the agent's cluster, or zero if its state is gone.</param>
    /// <returns>False: the filter stays, because a running agent uses it.</returns>
    public static bool TryRemove(IKernel kernel, string stateDirectory, TimeSpan deadtime)
    {
        if (!kernel.Gate.Supported)
            return true;
        using var claim = new FilterClaim(stateDirectory);
        if (claim.IsHeldByAnother() || !AwaitEndOfLeasedAddresses(kernel, deadtime + BeyondLease))
            return false;
        kernel.Gate.Remove();
        return true;
    }

    // Until the killed agent's VIPs have expired, only the filter keeps them from answering beside the new owner. If they stay, an
    // agent of a release without claims is renewing them.
    private static bool AwaitEndOfLeasedAddresses(IKernel kernel, TimeSpan longestLifetime)
    {
        var leased = kernel.Addresses.ListWithLifetimes().Where(entry => entry.Lifetime <= longestLifetime).ToList();
        var longestWait = leased.Max(entry => entry.Lifetime) ?? TimeSpan.Zero;
        var addresses = leased.Select(entry => entry.Address).ToHashSet();
        return Polling.Until(() => !IsAnyLeased(kernel, addresses), longestWait + KernelDelay, TimeSpan.FromMilliseconds(100));
    }

    private static bool IsAnyLeased(IKernel kernel, HashSet<InterfaceAddress> addresses) =>
        kernel.Addresses.ListWithLifetimes().Any(entry => entry.Lifetime is not null && addresses.Contains(entry.Address));
}
