using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// A hung or dead owner's route outlives the takeover. So a new owner also keeps each routed VIP on the claim device for a while, and
/// routers prefer that route. Used by the keeper's thread alone, except for <see cref="Seconds"/>.
/// </summary>
internal sealed class RouteClaims(IKernel kernel, LeaseClock lease, AddressLifetimes lifetimes)
{
    private readonly Dictionary<InterfaceAddress, (HeldAddress Copy, Instant Until)> _claims = [];
    private volatile int _seconds;

    public int Seconds { get => _seconds; set => _seconds = value; }

    public static bool IsRouted(InterfaceAddress address) => address.Interface == BgpRouting.RouteDevice;

    public void Begin(IEnumerable<HeldAddress> serving)
    {
        var now = LeaseClock.Now;
        foreach (var vip in serving.Where(vip => IsRouted(vip.Address) && vip.Service is not null))
            _claims[vip.Address] = (new HeldAddress(CopyOf(vip.Address)), now + TimeSpan.FromSeconds(Seconds) + lifetimes.Extension(vip));
        Write(dueBy: now);
    }

    public void Renew()
    {
        var now = LeaseClock.Now;
        End([.. _claims.Where(claim => claim.Value.Until <= now).Select(claim => claim.Key)]);
        Write(dueBy: now + AddressLifetimes.RenewInterval);
    }

    /// <summary>Also removes the claims that the previous process of this agent made.</summary>
    /// <returns>The VIPs whose copy is still there.</returns>
    public List<(InterfaceAddress Vip, KernelException Refusal)> End(IEnumerable<InterfaceAddress> addresses)
    {
        var vips = addresses.Where(IsRouted).ToList();
        vips.ForEach(vip => _claims.Remove(vip));
        return vips.Count == 0 ? [] : [.. vips.Zip(kernel.Addresses.RemoveAll(vips.ConvertAll(CopyOf)))
            .Where(pair => pair.Second.Refusal is not null).Select(pair => (pair.First, pair.Second.Refusal!))];
    }

    private static InterfaceAddress CopyOf(InterfaceAddress vip) => vip with { Interface = BgpRouting.ClaimDevice };

    /// <summary>A refused claim only delays the routers, and the next renewal tries again.</summary>
    private void Write(Instant dueBy) =>
        lifetimes.Write(_claims.Values.Select(claim => claim.Copy).Where(copy => copy.RenewAt <= dueBy).TakeWhile(_ => lease.Holds));
}
