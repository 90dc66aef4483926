using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// A hung or dead owner's route outlives the takeover. So a new owner also keeps each routed VIP on the claim device for a while, and
/// routers prefer that route. Used by the keeper's thread alone, except for <see cref="Routing"/>.
/// </summary>
/// <remarks>
/// FRR announces one of the two addresses. FRR 8 takes the lower metric, but forgets the newer route whichever address goes. FRR 10 takes
/// the older address. Both see the renewal of an IPv4 host address as a removal and an addition. The order of the writes here satisfies
/// both, and the host has one of the two addresses throughout.
/// </remarks>
internal sealed class RouteClaims(IKernel kernel, LeaseClock lease, AddressLifetimes lifetimes, Worker worker)
{
    /// <summary>The kernel reports a new IPv6 address from a work queue, so a write that follows at once can overtake it.</summary>
    private static readonly TimeSpan Ipv6Notice = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<InterfaceAddress, Claim> _claims = [];
    private volatile BgpRouting? _routing;

    public BgpRouting? Routing { get => _routing; set => _routing = value; }

    public static bool IsRouted(InterfaceAddress address) => address.Interface == BgpRouting.RouteDevice;

    public void Begin(IEnumerable<HeldAddress> serving)
    {
        var claims = serving.Where(vip => IsRouted(vip.Address) && vip.Service is not null)
            .Select(vip => new Claim(vip, new HeldAddress(CopyOf(vip.Address)), LeaseClock.Now)).ToList();
        claims.ForEach(claim => _claims[claim.Vip.Address] = claim);
        foreach (var batch in claims.Chunk(AddressLifetimes.BatchLength))
        {
            var ipv4 = WriteCopies(batch).FindAll(claim => !claim.Vip.IPv6 && NeedsOrder(claim));
            kernel.Addresses.RemoveAll(ipv4.ConvertAll(claim => claim.Vip.Address));
            WriteCopies(ipv4);
            MakeVipsNewer(ipv4);
        }

        if (claims.FindAll(claim => claim.Vip.IPv6) is [_, ..] ipv6)
            worker.PostAt(LeaseClock.Now + Ipv6Notice, () => MakeVipsNewer(ipv6));
    }

    /// <summary>Begins the claims of this agent's previous process anew, so that a restart does not end them early.</summary>
    public void Resume(List<HeldAddress> adopted)
    {
        if (!adopted.Exists(vip => IsRouted(vip.Address)))
            return;
        try
        {
            var listed = kernel.Addresses.List().Select(AddressOwnership.Place).ToHashSet();
            Begin(adopted.Where(vip => listed.Contains(AddressOwnership.Place(CopyOf(vip.Address)))));
        }
        catch (KernelException)
        {
            // The claims expire, and the inspection that follows logs the refusal.
        }
    }

    /// <summary>Call it just before the VIPs are renewed, which shows FRR 8 that an IPv4 claim has ended.</summary>
    public void Renew()
    {
        var (now, length) = (LeaseClock.Now, TimeSpan.FromSeconds(Routing?.ClaimSeconds ?? 0));
        End([.. _claims.Values.Where(claim => claim.Since + length + lifetimes.Extension(claim.Vip) <= now).Select(c => c.Vip.Address)]);
        var due = _claims.Values.Where(claim => claim.Copy.RenewAt <= now + AddressLifetimes.RenewInterval);
        foreach (var batch in due.Chunk(AddressLifetimes.BatchLength))
            MakeVipsNewer(WriteCopies(batch));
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
    /// <returns>Those that the kernel has taken.</returns>
    private List<Claim> WriteCopies(IReadOnlyList<Claim> claims) =>
        [.. claims.Zip(Write(claims.Select(claim => claim.Copy))).Where(pair => pair.Second is null).Select(pair => pair.First)];

    private bool NeedsOrder(Claim claim) =>
        Routing?.Daemon != BgpDaemon.Bird && claim.Vip is { Service: not null, Foreign: false, MissingSince: null };

    /// <summary>FRR 10 takes an IPv6 address for a new one when its flag noprefixroute changes. FRR 8 ignores that flag.</summary>
    private void MakeVipsNewer(List<Claim> claims) => Write(claims.Where(NeedsOrder).Select(claim => claim.Vip).SelectMany(vip =>
        vip.IPv6 ? [new HeldAddress(vip.Address) { NoPrefixRoute = true, Preferred = vip.Preferred }, vip] : new[] { vip }));

    private List<KernelException?> Write(IEnumerable<HeldAddress> addresses) => lifetimes.Write(addresses.TakeWhile(_ => lease.Holds));

    private sealed record Claim(HeldAddress Vip, HeldAddress Copy, Instant Since);
}
