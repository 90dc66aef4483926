using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Gate;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Writes VIPs to the kernel with a lifetime, so that they expire behind a dead agent. Used by the keeper's thread alone.
/// </summary>
internal sealed class AddressLifetimes(IKernel kernel, LeaseClock lease)
{
    public static readonly TimeSpan RenewInterval = TimeSpan.FromSeconds(1);

    /// <summary>Addresses for one call to the kernel. Their lifetimes are computed just before it.</summary>
    public const int BatchLength = 64;

    /// <summary>
    /// Keeps the route to a VIP's network apart from, and behind, the route of the node's own address. With the same metric an IPv4 VIP's
    /// route could come first, and an IPv6 VIP would give its short lifetime to the route of an autoconfigured address.
    /// </summary>
    public const uint Metric = 4_096;

    private int _spread = 1;
    private int _turn;

    /// <summary>How many IPv6 addresses are held, or about to be. Only the filter makes longer lifetimes safe.</summary>
    public void Expect(int ipv6) => _spread = kernel.Gate.Supported ? GateLease.IPv6RenewalSeconds(ipv6) : 1;

    /// <summary>How much longer than usual the address outlasts a lease, because it is renewed less often.</summary>
    public TimeSpan Extension(HeldAddress held) => RenewInterval * (held.IPv6 ? _spread - 1 : 0);

    /// <summary>Adds or renews them. The answer has the refusal of each, or null, at its place.</summary>
    public List<KernelException?> Write(IEnumerable<HeldAddress> addresses)
    {
        var refusals = new List<KernelException?>();
        foreach (var batch in addresses.Chunk(BatchLength))
            refusals.AddRange(kernel.Addresses.SetAll(Array.ConvertAll(batch, Setting)));
        return refusals;
    }

    private AddressSetting Setting(HeldAddress held)
    {
        // First terms differ, so that later renewals do not all fall into one second.
        var seconds = !held.IPv6 ? 1 : held.RenewAt == Instant.Past ? 1 + (_turn++ & int.MaxValue) % _spread : _spread;
        var now = LeaseClock.Now;
        held.RenewAt = now + (RenewInterval * seconds);
        var leaseLeft = lease.End > now ? lease.End - now : TimeSpan.Zero;
        return new AddressSetting(held.Address, leaseLeft + (RenewInterval * (seconds + 1))) // one interval of room for a late renewal
        {
            Deprecated = !held.Preferred,
            NoPrefixRoute = held.NoPrefixRoute,
            // FRR 8 prefers the claim of a routed VIP only if the VIP itself has a higher metric.
            Metric = held.Address.PrefixLength == (held.IPv6 ? 128 : 32) && !RouteClaims.IsRouted(held.Address) ? 0 : Metric,
        };
    }
}
