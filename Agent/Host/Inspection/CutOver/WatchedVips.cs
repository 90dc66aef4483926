using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Follows which of the topology's VIPs a predecessor has set on this host. It only reads. For one thread.</summary>
internal sealed class WatchedVips(IKernel kernel)
{
    /// <summary>So long after a VIP has arrived, the last report of an owner that has lost its power may still count.</summary>
    private static readonly TimeSpan Overlap = Freshness.ReportBound + TimeSpan.FromSeconds(2);

    /// <summary>For the next owner to set the VIP and to report it.</summary>
    private static readonly TimeSpan Arrival = TimeSpan.FromSeconds(3);

    private Dictionary<string, History> _vips = new(StringComparer.Ordinal);

    /// <summary>The deadtime stands for three adverts, and a VRRP backup of low priority waits for almost a fourth.</summary>
    public static TimeSpan LongestFailover(ClusterTopology topology) =>
        TimeSpan.FromMilliseconds(topology.Timing.DeadtimeMs * 4L / 3) + Arrival;

    /// <param name="removed">Since the last reading. A VIP may have come and gone in between.</param>
    /// <exception cref="KernelException">The host cannot be read.</exception>
    public (List<AddressReport> Addresses, WatchReport Watch) Read(
        ClusterTopology topology, Instant now, params HashSet<IPAddress> removed)
    {
        var host = new HostAddresses(kernel);
        var groups = topology.Groups.Where(group => VipsOf(group).Any()).ToList();
        var anycast = groups.Where(group => group.OnEveryMember).SelectMany(VipsOf).ToHashSet();
        var addresses = ServiceAddresses.ResolveAll([.. groups.SelectMany(VipsOf)], kernel)
            .Select(vip => Describe(vip, host, anycast.Contains(vip.Resource))).ToList();
        _vips = addresses.DistinctBy(vip => vip.Address, StringComparer.Ordinal)
            .ToDictionary(vip => vip.Address, vip => Continue(vip, removed, topology, now), StringComparer.Ordinal);
        var watch = new WatchReport
        {
            Groups = groups.ConvertAll(StateOf),
            Changing = [.. groups.Where(group => HistoryOf(group).Any(vip => now < vip.SettlesAt)).Select(group => group.Name)],
            FormerAddresses = [.. addresses.Where(vip => !vip.Set && _vips[vip.Address].WasSet).Select(vip => vip.Address)],
        };
        return (addresses, watch);
    }

    private static IEnumerable<IpResource> VipsOf(Group group) => group.Resources.OfType<IpResource>();

    /// <summary>A predecessor has no VIP filter, so the kernel answers for whatever is set.</summary>
    private static AddressReport Describe(ResolvedAddress vip, HostAddresses host, bool isAnycast)
    {
        var set = host.Of(vip).FirstOrDefault();
        return new()
        {
            Address = vip.Resource.Address,
            Interface = (set ?? vip.Address)?.Interface,
            Set = set is not null,
            GateOpen = set is not null,
            Anycast = isAnycast ? true : null,
        };
    }

    /// <summary>The first reading counts as a change, because the machine may just have booted.</summary>
    private History Continue(AddressReport vip, HashSet<IPAddress> removed, ClusterTopology topology, Instant now)
    {
        var earlier = _vips.GetValueOrDefault(vip.Address);
        var hasLeft = !vip.Set && IPAddress.TryParse(vip.Address, out var address) && removed.Contains(address);
        if (earlier is not null && earlier.IsSet == vip.Set && !hasLeft)
            return earlier;
        var settlesAt = now + (vip.Set ? Overlap : LongestFailover(topology));
        return new(vip.Set, WasSet: vip.Set || earlier is not null, settlesAt);
    }

    private IEnumerable<History> HistoryOf(Group group) => VipsOf(group).Select(vip => _vips[vip.Address]);

    private GroupReport StateOf(Group group) =>
        new() { Group = group.Name, State = HistoryOf(group).Any(vip => vip.IsSet) ? GroupState.Started : GroupState.Stopped };

    private sealed record History(bool IsSet, bool WasSet, Instant SettlesAt);
}
