using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// Which real servers work, by the checks of given directors. <see cref="ClusterView.HealthOf"/> chooses those that decide for clients.
/// The service that is asked about may be a draft's.
/// </summary>
public sealed class ServerHealth
{
    private readonly ILookup<string, CheckState> _states;

    /// <param name="checks">Of one virtual service.</param>
    public ServerHealth(IEnumerable<CheckReport> checks) =>
        _states = checks.ToLookup(check => check.RealServer, check => check.State, StringComparer.Ordinal);

    private ServerHealth(ILookup<string, CheckState> states) => _states = states;

    /// <summary>The same, with these real servers down.</summary>
    public ServerHealth Without(IEnumerable<string> servers) => new(servers.Select(server => (Name: server, State: CheckState.Down))
        .UnionBy(_states.Select(known => (Name: known.Key, State: StateOf(known.Key))), one => one.Name, StringComparer.Ordinal)
        .ToLookup(one => one.Name, one => one.State, StringComparer.Ordinal));

    /// <summary>The real servers that take new connections while they pass their check.</summary>
    public static IEnumerable<RealServer> Candidates(VirtualService service)
    {
        return service.RealServers.Where(server => server is { Weight: > 0, Drain: false }
            && (server.Check ?? service.Check).Type != CheckType.Off);
    }

    /// <summary>The best result of any of the directors; unknown if none has one.</summary>
    public CheckState StateOf(string server) => _states[server].OrderBy(Rank).FirstOrDefault();

    public CheckState StateOf(VirtualService service, RealServer server)
    {
        return (server.Check ?? service.Check).Type == CheckType.On ? CheckState.Up : StateOf(IpvsCompiler.ServerName(service, server));
    }

    /// <summary>A server without a result, such as one that a draft adds, is taken for up.</summary>
    public bool IsUp(VirtualService service, RealServer server) => StateOf(service, server) != CheckState.Down;

    /// <summary>The real servers that take new connections. The fallback is not one of them.</summary>
    public IEnumerable<RealServer> Taking(VirtualService service) => Candidates(service).Where(server => IsUp(service, server));

    private static int Rank(CheckState state) => state switch
    {
        CheckState.Up => 0,
        CheckState.Failing => 1,
        CheckState.Down => 2,
        _ => 3,
    };
}
