using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Decides what the table holds of a service, from its declaration, its checks and the clients that it already has. Deleting a server
/// expires its connections, so a server whose connections are still needed gets weight 0 instead. For one thread.
/// </summary>
internal sealed class ServiceShaper(HealthMonitor health, Transitions transitions, RemovedServers removed, ServerAdmission admission)
{
    /// <summary>How long a former owner keeps its connections: for the next owner to get them, or for a restart in place.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(3);

    private readonly UdpFlows _flows = new();
    private readonly Dictionary<string, Instant> _lingering = new(StringComparer.Ordinal);
    private readonly HashSet<string> _standingBy = new(StringComparer.Ordinal);
    private IpvsReading? _reading;
    private Instant _readAt = Instant.Past;

    /// <summary>Time alone will change what the table should be.</summary>
    public bool UnderWay => transitions.UnderWay || _flows.UnderWay || _lingering.Count > 0;

    /// <value>Whether expire_quiescent_template is on.</value>
    public bool TemplatesExpire { get; set; }

    public bool Lingers(string group) => _lingering.ContainsKey(group);

    public void Released(string group, Instant now) => _lingering[group] = now + Linger;

    /// <summary>Call it before all services are shaped.</summary>
    public void Advance(Instant now)
    {
        _flows.Forget(now);
        foreach (var (group, _) in _lingering.Where(pair => pair.Value <= now).ToList())
            _lingering.Remove(group);
    }

    public void Look(DeclaredServices services, IpvsReading reading, Instant at, IIpvs ipvs)
    {
        (_reading, _readAt) = (reading, at);
        _flows.Look(services, reading, ipvs, IsLeaving);
    }

    public bool IsLeaving(DeclaredService declared, IpvsDestinationKey key) =>
        Server(declared, key) is { Drain: true } || IsGone(declared, key);

    /// <summary>
    /// Whether a server with weight 0 has persistent clients that must go elsewhere. The kernel can only move those of all such servers,
    /// so that is switched on no longer than needed.
    /// </summary>
    /// <param name="held">The service as the table has it; null: not yet.</param>
    public bool MustMoveClients(DeclaredService declared, IpvsServiceEntry? held) =>
        held is not null && held.Destinations.Any(d => IsLeaving(declared, d.Key) && MayHavePersistentClients(declared, d.Key));

    /// <param name="standbyAddresses">This node's addresses if it is a real server of the service and does not run the group.</param>
    public IpvsServiceEntry Shape(
        DeclaredService declared, IpvsServiceEntry? before, IReadOnlySet<IPAddress>? standbyAddresses, Instant now, List<Drained> drained)
    {
        if (standbyAddresses is not null)
            declared = WithOwnServerOpen(declared, standbyAddresses);
        var entry = Admitted(declared, before, now);
        var takesOver = standbyAddresses is null && _standingBy.Remove(declared.Service.Name);
        entry = entry with { Destinations = [.. entry.Destinations, .. InDoubt(declared, entry, before)] };
        entry = Bridged(declared, entry, before);
        if (standbyAddresses is { } own)
        {
            _standingBy.Add(declared.Service.Name);
            var servers = entry.Destinations.Where(d => d.Key != declared.Fallback)
                .Select(d => own.Contains(d.Key.Address) && IsLate(declared, d.Key) ? d with { Weight = 1 } : d);
            if (!StandbyKeepsOthers(declared))
            {
                transitions.Forget(declared.Service.Name);
                return entry with { Destinations = [.. servers.Where(d => own.Contains(d.Key.Address))] };
            }

            entry = entry with { Destinations = [.. servers.Select(d => own.Contains(d.Key.Address) ? d : d with { Weight = 0 })] };
        }

        entry = transitions.Shape(declared, entry, before, key => Connections(declared, key), now, drained,
            key => !declared.Service.Quiescent && IsGone(declared, key), takesOver);
        return WithHashFallback(_flows.Evict(declared, entry, before, key => IsGone(declared, key), now));
    }

    /// <summary>
    /// Only the owner keeps clients from a server. With weight 0, a standby would refuse those that the owner still sends to it: the
    /// persistent ones, and all if the standby got the revision first.
    /// </summary>
    private static DeclaredService WithOwnServerOpen(DeclaredService declared, IReadOnlySet<IPAddress> own)
    {
        var servers = declared.Service.RealServers.Zip(declared.Servers,
            (server, key) => own.Contains(key.Address) ? server with { Drain = false, Weight = Math.Max(1, server.Weight) } : server);
        return declared with { Service = declared.Service with { RealServers = [.. servers] } };
    }

    /// <summary>The service with the servers that pass both their check and the self-test.</summary>
    private IpvsServiceEntry Admitted(DeclaredService declared, IpvsServiceEntry? before, Instant now)
    {
        var weighed = health.Weigh(declared.Service, before);
        var offered = IpvsCompiler.Compile(weighed with { Fallback = null }, (service, server) => health.IsUp(service, server, before));
        var up = offered.Destinations.Where(d => d.Weight > 0).Select(d => d.Key).ToHashSet();
        var withheld = admission.Review(declared, offered, wasInTable: before is not null, now);
        if (withheld.Count == 0 && weighed.Fallback is null)
            return offered;

        // A check may end between the two compilations, and its server must not get clients without a review.
        return IpvsCompiler.Compile(weighed, (service, server) =>
        {
            var key = IpvsCompiler.DestinationKey(service, server);
            var getsNoClients = server.Drain || server.Weight == 0;
            return getsNoClients ? health.IsUp(service, server, before) : up.Contains(key) && !withheld.Contains(key);
        });
    }

    /// <summary>Without the flag, sh and mh refuse every client that hashes to a server with weight 0.</summary>
    private static IpvsServiceEntry WithHashFallback(IpvsServiceEntry entry) =>
        entry.Service.Scheduler is "sh" or "mh" && entry.Destinations.Any(d => d.Weight == 0)
            ? entry with { Service = entry.Service with { Flags = entry.Service.Flags | IpvsServiceFlags.Scheduler1 } }
            : entry;

    /// <summary>
    /// The kernel binds a synchronised entry only to a server that is in the table. It discards an unbound persistence template, and never
    /// expires an unbound UDP flow when its server fails. Weight 0 does not work with dh, or while templates outlive it.
    /// </summary>
    private bool StandbyKeepsOthers(DeclaredService declared)
    {
        var persistent = declared.Service.Persistence is not null;
        if (declared.Service.Scheduler == "dh" || (persistent && !TemplatesExpire))
            return false;
        return (declared.Director.SyncDaemon is not null && (persistent || declared.MayHaveUdpFlows))
            || (Lingers(declared.Group.Name) && !declared.IsUdp);
    }

    /// <summary>
    /// The servers that get no new clients but keep the ones they have: their check has only begun to fail or has no result yet, or their
    /// node was just lost.
    /// </summary>
    private IEnumerable<IpvsDestination> InDoubt(DeclaredService declared, IpvsServiceEntry entry, IpvsServiceEntry? before) =>
        (before?.Destinations ?? []).ExceptBy(entry.Destinations.Select(d => d.Key), d => d.Key)
            .Where(d => declared.Servers.Contains(d.Key) && !IsGone(declared, d.Key))
            .Select(d => d with { Weight = 0 });

    /// <summary>
    /// A revision that replaces all servers would leave none until the first check of a new one has ended. Until then, the servers that
    /// took connections keep their weights.
    /// </summary>
    private IpvsServiceEntry Bridged(DeclaredService declared, IpvsServiceEntry entry, IpvsServiceEntry? before)
    {
        if (before is null || entry.Destinations.Any(Serves) || !declared.Service.RealServers.Any(AwaitsFirstCheck))
            return entry;
        var kept = before.Destinations.Where(d => Serves(d) && !HasFailed(declared, d.Key)).ToList();
        return kept.Count == 0 ? entry
            : entry with { Destinations = [.. kept.UnionBy(entry.Destinations.Where(d => d.Key != declared.Fallback), d => d.Key)] };

        bool Serves(IpvsDestination destination) => destination.Weight > 0 && destination.Key != declared.Fallback;

        bool AwaitsFirstCheck(RealServer server) => server is { Weight: > 0, Drain: false }
            && (server.Check ?? declared.Service.Check).Type != CheckType.Off && health.IsUp(declared.Service, server) is null;
    }

    private bool HasFailed(DeclaredService declared, IpvsDestinationKey key) => Server(declared, key) is { } server
        && (server.Check ?? declared.Service.Check).Type switch
        {
            CheckType.On => false,
            CheckType.Off => true,
            _ => health.IsUp(declared.Service, server) == false || admission.IsBarred(declared, key),
        };

    /// <summary>It has failed, and its clients are given up. dh cannot wait for that, because it refuses those of a weight of 0.</summary>
    private bool IsGone(DeclaredService declared, IpvsDestinationKey key)
    {
        if (!HasFailed(declared, key) || Server(declared, key) is not { } server)
            return false;
        var isOff = (server.Check ?? declared.Service.Check).Type == CheckType.Off;
        return isOff || declared.Service.Scheduler == "dh" || admission.IsBarred(declared, key) || health.IsGone(declared.Service, server);
    }

    /// <summary>It has failed, but may only be slow for a moment.</summary>
    private bool IsLate(DeclaredService declared, IpvsDestinationKey key) => HasFailed(declared, key) && !IsGone(declared, key);

    /// <summary>A server that had weight 0 and no persistent client at the last reading cannot have got one since.</summary>
    private bool MayHavePersistentClients(DeclaredService declared, IpvsDestinationKey key)
    {
        if (_reading?.Destinations.GetValueOrDefault((declared.Key, key)) is not { PersistentConnections: 0 })
            return true;
        var read = _reading.Table.Services.First(entry => entry.Service.Key == declared.Key);
        return read.Destinations.Any(d => d.Key == key && d.Weight > 0);
    }

    private RealServer? Server(DeclaredService declared, IpvsDestinationKey key) =>
        declared.Service.RealServers.Zip(declared.Servers).FirstOrDefault(p => p.Second == key).First ?? removed.Find(declared, key);

    /// <summary>The UDP flows of a firewall mark never end, so they do not prolong its drain unless the drain time is declared.</summary>
    private (long Count, Instant At) Connections(DeclaredService declared, IpvsDestinationKey server)
    {
        if (_reading?.Destinations.GetValueOrDefault((declared.Key, server)) is not { } counters)
            return (0, _readAt);
        return declared is { IsUdp: false, Service.DrainSeconds: null } && _flows.Uses(declared.Key, server)
            ? (counters.ActiveConnections, _readAt)
            : ((long)counters.ActiveConnections + counters.InactiveConnections + counters.PersistentConnections, _readAt);
    }
}
