using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// The real servers that a revision has removed, for as long as the owner may still send them packets. Other nodes cannot see the owner's
/// table, so they go by the service's drain time. For one thread.
/// </summary>
internal sealed class RecentRemovals
{
    /// <summary>The drain begins when the owner has the revision, and a rollout reaches the owner last.</summary>
    internal static readonly TimeSpan RolloutMargin = TimeSpan.FromMinutes(5);

    private static readonly HealthCheck AlwaysUp = new() { Type = CheckType.On };

    private List<Removal> _removals = [];

    public void Follow(DeclaredServices before, DeclaredServices after, Instant now)
    {
        var earlier = _removals.ToLookup(removal => removal.Service);
        _removals = [];
        foreach (var service in after.All)
        {
            if (before.Find(service.Key) is not { } old)
                continue;
            var former = old.Service.RealServers.Zip(old.Servers, (server, key) => new Removal(service.Key, key, server, now));
            var undeclared = earlier[service.Key].Concat(former).ExceptBy(service.Servers, removal => removal.Key);
            var lasts = TimeSpan.FromSeconds(Drains.SecondsFor(service.Service)) + RolloutMargin;
            _removals.AddRange(undeclared.Select(removal => removal with { Lasts = lasts }));
        }
    }

    /// <summary>
    /// Ends the removals of this host that would break a server which it still is. NAT takes its one default route, which suits neither
    /// another gateway nor direct replies, and the gateway may be the VIP that direct routing puts on the host.
    /// </summary>
    public void YieldTo(DeclaredServices services, IReadOnlySet<IPAddress> own)
    {
        var declared = services.All.SelectMany(one => one.Service.RealServers.Zip(one.Servers));
        foreach (var (server, key) in declared.Where(pair => own.Contains(pair.Second.Address)))
        {
            _removals.RemoveAll(removal => own.Contains(removal.Key.Address)
                && removal.Key.Address.AddressFamily == key.Address.AddressFamily
                && (UsesNat(server) || UsesNat(removal.Server)));
        }

        static bool UsesNat(RealServer server) => server.Forwarding == ForwardingMethod.Masq;
    }

    /// <returns>Whether any has ended.</returns>
    public bool Expire(Instant now) => _removals.RemoveAll(removal => removal.At + removal.Lasts <= now) > 0;

    /// <summary>The service with its removed servers, whose checks may have ended.</summary>
    /// <param name="only">Leaves out the removed servers with other addresses.</param>
    public DeclaredService AddTo(DeclaredService declared, IReadOnlySet<IPAddress>? only = null)
    {
        var removed = _removals.FindAll(removal => removal.Service == declared.Key);
        if (only is not null)
            removed.RemoveAll(removal => !only.Contains(removal.Key.Address));
        if (removed.Count == 0)
            return declared;
        var servers = removed.Select(removal => removal.Server with { Check = AlwaysUp });
        return declared with
        {
            Service = declared.Service with { RealServers = [.. declared.Service.RealServers, .. servers] },
            Servers = [.. declared.Servers, .. removed.Select(removal => removal.Key)],
        };
    }

    private sealed record Removal(IpvsServiceKey Service, IpvsDestinationKey Key, RealServer Server, Instant At)
    {
        public TimeSpan Lasts { get; init; }
    }
}
