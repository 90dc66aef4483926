using System.Collections.Frozen;
using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Takes the clients' own connections as evidence about the VIPs that this node holds. For one thread.</summary>
internal sealed class TrafficWatch(string node, ITrafficReader kernel) : IDisposable
{
    /// <summary>In one report, those with a fault first.</summary>
    private const int MostReported = 256;

    /// <summary>Fewer overload no service, and could all stay silent while it hangs.</summary>
    private const int LeastIdleClients = 8;

    /// <summary>After the machine has stood still for so long, that pause would be taken for the usual one of sparse traffic.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(4);

    private readonly Dictionary<(IPAddress Vip, int Port), PortTraffic> _ports = [];
    private readonly ClientRoutes _routes = new();
    private HashSet<IPAddress> _members = [];
    private HashSet<int> _named = [], _encrypted = [], _masqueraded = [];
    private bool _mayHold, _balances;
    private Instant _readAt = Instant.Past;

    /// <value>Readable from any thread.</value>
    public IReadOnlyList<TrafficReport> Traffic { get; private set; } = [];

    /// <inheritdoc cref="Traffic"/>
    public IReadOnlyList<RouteReport>? Routes { get; private set; }

    /// <value>The groups whose programs answer the clients that are connected to a VIP. Readable from any thread.</value>
    public IReadOnlyList<string> Answering { get; private set; } = [];

    /// <value>The addresses from which this node tests real servers. Those connections are no clients.</value>
    public Func<IReadOnlySet<IPAddress>> OwnAddresses { get; init; } = () => FrozenSet<IPAddress>.Empty;

    /// <value>Called after each reading of a node that balances.</value>
    public Action<IReadOnlyList<ServerTraffic>>? SawServers { get; init; }

    public void Follow(ClusterTopology topology, IReadOnlyList<TestedVip> vips)
    {
        _routes.Follow(topology);
        _members = [.. topology.Nodes.SelectMany(one => one.Addresses)
            .Select(one => IPAddress.TryParse(one.Address, out var address) ? address : null).OfType<IPAddress>(),
            .. vips.Select(vip => vip.Address)];
        _named = [.. topology.VirtualServices.Select(service => service.Port),
            .. vips.SelectMany(vip => vip.Checks).Select(check => check.Target.Server.Port)];
        _encrypted = [.. vips.SelectMany(vip => vip.Checks).Select(check => check.Target)
            .Where(target => target.Check.Service is "https" or "imaps" or "pops" or "ldaps" || target.Check.Type == CheckType.Command)
            .Select(target => target.Server.Port)];
        _masqueraded = [.. topology.VirtualServices.Where(s => s.RealServers.Any(r => r.Forwarding == ForwardingMethod.Masq))
            .Select(service => service.Port)];
        (_mayHold, _balances) = (vips.Count > 0 && topology.MayDirect(node), topology.VirtualServices.Count > 0);
    }

    /// <summary>True: the report has changed.</summary>
    public bool Read(IReadOnlyList<TestedVip> vips, Instant now)
    {
        var held = vips.Where(vip => vip.Owner == node).DistinctBy(vip => vip.Address).ToDictionary(vip => vip.Address);
        var addresses = held.Keys.ToHashSet();
        _routes.Update(_mayHold ? kernel.Routes() : null, addresses, now);
        foreach (var gone in _ports.Keys.Where(key => !held.ContainsKey(key.Vip)))
            _ports.Remove(gone);
        if (now > _readAt + LongestPause)
        {
            foreach (var port in _ports.Values)
                port.ForgetCompletions();
        }

        _readAt = now;
        var own = OwnAddresses();
        var clients = kernel.Connections(addresses, _balances)
            .Where(one => !_members.Contains(one.Client.Address) && !own.Contains(one.Client.Address)).ToList();
        foreach (var one in clients)
            Note(one, now);
        var byGroup = clients.ToLookup(one => held[one.Vip.Address].Group, one => one.Response, StringComparer.Ordinal);
        Answering = [.. byGroup.Where(AreAnswered).Select(group => group.Key)];

        List<TrafficReport> traffic = [.. _ports
            .SelectMany(port => ReportsOf(port.Value, held[port.Key.Vip], port.Key.Port, now),
                (port, report) => report with { LostRoute = _routes.LostRoute(port.Key.Vip)?.ToString() })
            .Where(one => one.Completes || HasFault(one)).OrderByDescending(HasFault).Take(MostReported)];
        if (_balances)
            SawServers?.Invoke(Servers(now));
        var routes = _routes.Reports;
        var hasChanged = !traffic.SequenceEqual(Traffic) || !(routes ?? []).SequenceEqual(Routes ?? []);
        (Traffic, Routes) = (traffic, routes);
        return hasChanged;
    }

    /// <summary>A reading has failed, so the last one says nothing about the present.</summary>
    public void Withdraw()
    {
        Traffic = [];
        Routes = null;
        Answering = [];
    }

    public void Forget(TestedVip vip) => _routes.Forget(vip.Address);

    public void Dispose() => kernel.Dispose();

    private static bool HasFault(TrafficReport port) => port.Stalls || port.LostRoute is not null;

    private static bool AreAnswered(IEnumerable<ServiceResponse> clients) => clients.Contains(ServiceResponse.Answering)
        || (!clients.Contains(ServiceResponse.Overdue) && clients.Count(one => one == ServiceResponse.Idle) >= LeastIdleClients);

    private List<TrafficReport> ReportsOf(PortTraffic traffic, TestedVip vip, int port, Instant now) =>
        traffic.Report(vip, port, answersOthers: Answering.Contains(vip.Group, StringComparer.Ordinal), now);

    private List<ServerTraffic> Servers(Instant now) =>
    [
        .. from port in _ports
           from server in port.Value.Servers
           let run = server.Value
           where run.IsSuspicious || run.HasJustCompleted(now)
           select new ServerTraffic(port.Key.Vip, server.Key, !run.IsSuspicious) { HasJustCompleted = run.HasJustCompleted(now) },
    ];

    private void Note(ClientConnection one, Instant now)
    {
        var (key, isRouted) = ((one.Vip.Address, _named.Contains(one.Vip.Port) ? one.Vip.Port : 0), _routes.IsRouted(one.Client.Address));
        (_ports.TryGetValue(key, out var port) ? port : _ports[key] = new(_encrypted.Contains(one.Vip.Port))).Note(one, isRouted, now);

        // With direct routing the real servers answer, so only a client that this node has answered needs a route from here.
        if (isRouted && one is { Progress: ConnectionProgress.Completed, IsNew: true }
            && (one.Delivered > 0 || _masqueraded.Contains(one.Vip.Port)))
            _routes.Note(one.Vip.Address, one.Client.Address, now);
    }
}
