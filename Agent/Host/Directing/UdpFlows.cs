using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Gets UDP flows off a failed server that stays in the table. A flow never ends while its client sends, and weight 0 does not move it:
/// the kernel expires it only when the server is deleted. For one thread.
/// </summary>
internal sealed class UdpFlows
{
    /// <summary>The kernel expires the flows in deferred work, which spares a server that is back already.</summary>
    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(2);

    private readonly Dictionary<(IpvsServiceKey Service, IpvsDestinationKey Server), Instant> _absentUntil = [];
    private HashSet<(IpvsServiceKey Service, IpvsDestinationKey Server)> _inUse = [];

    /// <summary>Time alone will change what the table should be.</summary>
    public bool UnderWay => _absentUntil.Count > 0 || _inUse.Count > 0;

    /// <summary>Whether a server that is leaving had UDP flows at the last reading.</summary>
    public bool Uses(IpvsServiceKey service, IpvsDestinationKey server) => _inUse.Contains((service, server));

    /// <param name="isLeaving">Whether a server has failed or drains.</param>
    public void Look(DeclaredServices services, IpvsReading reading, IIpvs ipvs, Func<DeclaredService, IpvsDestinationKey, bool> isLeaving)
    {
        // The counters do not separate UDP from closed TCP connections, so a firewall mark needs a walk over the connections.
        var marked = new Lazy<HashSet<IPAddress>>(() =>
        [
            .. ipvs.EnumerateConnections()
                .Where(c => c.Protocol == "UDP" && services.Find(Key(c.Virtual)) is null).Select(c => c.Destination.Address),
        ]);
        _inUse =
        [
            .. from pair in reading.Destinations
               where pair.Value.InactiveConnections > 0
               let declared = services.Find(pair.Key.Service)
               where declared is { MayHaveUdpFlows: true } && isLeaving(declared, pair.Key.Destination)
               where declared.IsUdp || marked.Value.Contains(pair.Key.Destination.Address)
               select pair.Key,
        ];
    }

    public void Forget(Instant now)
    {
        foreach (var (key, _) in _absentUntil.Where(pair => pair.Value <= now).ToList())
            _absentUntil.Remove(key);
    }

    /// <summary>The entry without the failed servers whose flows have to expire.</summary>
    public IpvsServiceEntry Evict(
        DeclaredService declared, IpvsServiceEntry entry, IpvsServiceEntry? before, Func<IpvsDestinationKey, bool> hasFailed, Instant now)
    {
        return declared is { MayHaveUdpFlows: true, Service.Quiescent: true }
            ? entry with { Destinations = [.. entry.Destinations.Where(d => d.Weight > 0 || !hasFailed(d.Key) || !IsAbsent(d.Key))] }
            : entry;

        bool IsAbsent(IpvsDestinationKey server)
        {
            var key = (declared.Key, server);
            if (_inUse.Remove(key) || (declared.IsUdp && before?.Destinations.Any(d => d.Key == server && d.Weight > 0) == true))
                _absentUntil[key] = now + Absence;
            return _absentUntil.ContainsKey(key);
        }
    }

    public static IpvsServiceKey Key(IPEndPoint service) =>
        new(IpvsProtocol.Udp, service.Address, (ushort)service.Port, 0, service.Address.GetAddressBytes().Length > 4);
}
