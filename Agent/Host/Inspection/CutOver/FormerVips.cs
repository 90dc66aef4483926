using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Reach;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>
/// Finds the VIPs whose clients still arrive here after the VIP has left. A keepalived that has stood still does not announce its VIP
/// again, so the router keeps the backup's MAC address. No test of a node shows that. For one thread.
/// </summary>
internal sealed class FormerVips(IKernel kernel) : IDisposable
{
    private const int MostTaps = 16;

    /// <summary>Packets that arrive sooner after the VIP has left may have crossed the new owner's announcement.</summary>
    private static readonly TimeSpan InFlight = TimeSpan.FromSeconds(1.5);

    /// <summary>A VIP counts for so long after its last packet. That must end before a new owner has settled.</summary>
    private static readonly TimeSpan Lately = TimeSpan.FromSeconds(4);

    private readonly Dictionary<AddressReport, Tapped> _taps = [];

    /// <param name="former">The VIPs that this node has had, and no longer has.</param>
    /// <exception cref="KernelException">The host cannot be read.</exception>
    public List<string> WithClients(IEnumerable<AddressReport> former, Instant now)
    {
        var vips = former.Take(MostTaps).ToList();
        foreach (var gone in _taps.Keys.Except(vips).ToList())
            Close(gone);
        foreach (var vip in vips)
            Read(vip, now);
        var arriving = _taps.Where(one => now < one.Value.HeardAt + Lately).Select(one => one.Key);
        return [.. arriving.Where(IsDropped).Select(vip => vip.Address)];
    }

    public void Dispose()
    {
        foreach (var vip in _taps.Keys.ToList())
            Close(vip);
    }

    /// <summary>Both nodes have a virtual MAC address, so a switch that floods its frames would make them look like this node's.</summary>
    private static bool HasVirtualMac(Link link) => link.HardwareAddress.GetAddressBytes() is [0x00, 0x00, 0x5e, 0x00, _, _];

    private void Read(AddressReport vip, Instant now)
    {
        if (!_taps.TryGetValue(vip, out var tapped))
        {
            Open(vip, now);
            return;
        }

        try
        {
            if (tapped.Tap.Drain() && tapped.ReadAt >= tapped.OpenedAt + InFlight)
                tapped.HeardAt = now;
            tapped.ReadAt = now;
        }
        catch (KernelException)
        {
            Close(vip); // the interface has gone down, and may return with another index
        }
    }

    private void Open(AddressReport vip, Instant now)
    {
        if (kernel.Links.List().FirstOrDefault(one => one.Name == vip.Interface) is { Up: true } link && !HasVirtualMac(link))
            _taps[vip] = new(new(link.Index, IPAddress.Parse(vip.Address)), now);
    }

    private void Close(AddressReport vip)
    {
        _taps.Remove(vip, out var tapped);
        tapped!.Tap.Dispose();
    }

    /// <summary>A router passes such packets on, and a real server with the VIP on its loopback interface serves them.</summary>
    private bool IsDropped(AddressReport vip)
    {
        var address = IPAddress.Parse(vip.Address);
        var forwarding = address.AddressFamily == AddressFamily.InterNetworkV6
            ? "net/ipv6/conf/all/forwarding"
            : $"net/ipv4/conf/{vip.Interface}/forwarding";
        return kernel.Settings.Read(forwarding) == "0" && !kernel.Addresses.List().Any(set => set.Address.Equals(address));
    }

    private sealed record Tapped(AddressTap Tap, Instant OpenedAt)
    {
        public Instant ReadAt { get; set; } = OpenedAt;

        public Instant HeardAt { get; set; } = Instant.Past;
    }
}
