using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Real servers that the topology no longer declares but that still drain, with the check that each had. Changed by one thread.
/// </summary>
internal sealed class RemovedServers
{
    private volatile Dictionary<(string Service, string Server), RealServer> _servers = []; // replaced, never changed

    /// <summary>Safe from any thread.</summary>
    public bool Contains(string service, string server) => _servers.ContainsKey((service, server));

    public RealServer? Find(DeclaredService declared, IpvsDestinationKey server) =>
        _servers.GetValueOrDefault((declared.Service.Name, IpvsCompiler.Endpoint(server)));

    /// <summary>The services to check: each with its removed servers as drained ones.</summary>
    public IReadOnlyList<VirtualService> AddTo(DeclaredServices services)
    {
        var removed = _servers.ToLookup(pair => pair.Key.Service, pair => pair.Value, StringComparer.Ordinal);
        return [.. services.All.Select(s => s.Service)
            .Select(s => removed.Contains(s.Name) ? s with { RealServers = [.. s.RealServers, .. removed[s.Name]] } : s)];
    }

    /// <summary>Takes over the servers that a revision removes. The new check of the service may be one that they never passed.</summary>
    public void Follow(DeclaredServices before, DeclaredServices after)
    {
        var servers = _servers.Where(pair => after.Find(pair.Key.Service) is not null).ToDictionary();
        foreach (var declared in after.All)
        {
            var name = declared.Service.Name;
            if (before.Find(name) is { } old)
            {
                foreach (var (server, key) in old.Service.RealServers.Zip(old.Servers))
                {
                    servers[(name, IpvsCompiler.Endpoint(key))] =
                        server with { Port = key.Port, Drain = true, Check = server.Check ?? old.Service.Check };
                }
            }

            foreach (var key in declared.Servers)
                servers.Remove((name, IpvsCompiler.Endpoint(key)));
        }

        _servers = servers;
    }

    /// <summary>Forgets those that have left the table, and adds those that were removed before this agent started.</summary>
    /// <returns>Whether anything changed.</returns>
    public bool Match(DeclaredServices services, Func<IpvsServiceKey, IpvsServiceEntry?> table)
    {
        var servers = new Dictionary<(string Service, string Server), RealServer>();
        foreach (var declared in services.All)
        {
            foreach (var key in (table(declared.Key)?.Destinations ?? []).Select(d => d.Key).Except(declared.Servers))
            {
                if (key != declared.Fallback)
                    servers[(declared.Service.Name, IpvsCompiler.Endpoint(key))] = Find(declared, key) ?? Unknown(declared, key);
            }
        }

        var changed = servers.Count != _servers.Count || !servers.Keys.All(_servers.ContainsKey);
        _servers = servers;
        return changed;
    }

    /// <summary>Its own check is no longer known, so it only has to be reachable.</summary>
    private static RealServer Unknown(DeclaredService declared, IpvsDestinationKey key)
    {
        var check = declared.Service.Check;
        return new RealServer
        {
            Address = key.Address.ToString(),
            Port = key.Port,
            Drain = true,
            Check = new HealthCheck
            {
                Type = check.Type is CheckType.On or CheckType.Off || key.Port == 0 ? CheckType.On : CheckType.Connect,
                IntervalMs = check.IntervalMs,
                TimeoutMs = check.TimeoutMs,
                FailureCount = check.FailureCount,
            },
        };
    }
}
