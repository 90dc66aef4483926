using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>
/// Reads a predecessor's IPVS table, and takes it for the result of that software's health checks: keepalived and ldirectord remove a
/// server that fails, or give it weight 0. For one thread.
/// </summary>
internal sealed class WatchedTable(string node, IIpvs ipvs)
{
    /// <summary>Each question to a kernel without ip_vs runs modprobe.</summary>
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(15);

    private ClusterTopology? _followed;
    private DeclaredServices _services = DeclaredServices.None;
    private Dictionary<(string Service, string Server), CheckReport> _checks = [];
    private DateTimeOffset _askedAt;
    private bool _isAvailable;

    /// <exception cref="KernelException">The table cannot be read.</exception>
    public (TableReport Table, List<CheckReport> Checks) Read(ClusterTopology topology, DateTimeOffset now)
    {
        if (!ReferenceEquals(topology, _followed))
            _services = new(topology);
        _followed = topology;
        if (_services.All.Count == 0 || !topology.MayDirect(node) || !IsAvailable(now))
            return (new(), []);
        var reading = ipvs.Read();
        var checks = reading.Table.Services.SelectMany(entry => ChecksOf(entry, now)).ToList();
        _checks = checks.DistinctBy(KeyOf).ToDictionary(KeyOf);
        return (TableText.Report(TableKind.Kernel, _services, reading, refused: _ => [], now), checks);
    }

    private static (string, string) KeyOf(CheckReport check) => (check.Service, check.RealServer);

    private static Sentence Detail(IpvsDestination? line) => line switch
    {
        null => $"not in the IPVS table",
        { Weight: 0 } => $"weight 0 in the IPVS table",
        _ => (Sentence)$"in the IPVS table",
    };

    private bool IsAvailable(DateTimeOffset now)
    {
        if (_isAvailable || (now - _askedAt).Duration() < AskAgainAfter)
            return _isAvailable;
        _askedAt = now;
        _isAvailable = ipvs.Available;
        return _isAvailable;
    }

    /// <summary>The table says nothing about a server that is meant to get no clients.</summary>
    private IEnumerable<CheckReport> ChecksOf(IpvsServiceEntry entry, DateTimeOffset now)
    {
        if (_services.Find(entry.Service.Key)?.Service is not { } service)
            return [];
        var lines = entry.Destinations.ToDictionary(line => line.Key);
        return ServerHealth.Candidates(service).Select(server => IpvsCompiler.DestinationKey(service, server))
            .Select(server => Check(service.Name, IpvsCompiler.Endpoint(server), lines.GetValueOrDefault(server), now));
    }

    private CheckReport Check(string service, string server, IpvsDestination? line, DateTimeOffset now)
    {
        var state = line is { Weight: > 0 } ? CheckState.Up : CheckState.Down;
        var earlier = _checks.GetValueOrDefault((service, server));
        return new()
        {
            Service = service,
            RealServer = server,
            State = state,
            Since = earlier?.State == state ? earlier.Since : now,
            At = now,
            Detail = Sentence.Text(Detail(line)),
        };
    }
}
