using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Tests.Support;

internal sealed class MemoryRoutes : IRoutes
{
    private readonly Lock _lock = new();
    private readonly List<NetworkRoute> _routes = [];
    private readonly HashSet<NetworkRule> _rules = [];

    public IReadOnlyList<NetworkRoute> List()
    {
        lock (_lock)
            return [.. _routes.Where(r => r is { Table: NetworkRoute.MainTable, Type: null })];
    }

    public bool Has(NetworkRoute route)
    {
        lock (_lock)
            return _routes.Exists(route.IsPartOf);
    }

    public void Add(NetworkRoute route)
    {
        lock (_lock)
        {
            if (_routes.Exists(route.IsPartOf))
                return;
            if (!route.Prepend
                && _routes.Exists(r => r.Destination.Equals(route.Destination) && r.Table == route.Table && r.Metric == route.Metric))
                throw new KernelException($"add route {route}", Errno.Exists);
            _routes.Add(route);
        }
    }

    public bool Remove(NetworkRoute route)
    {
        lock (_lock)
            return _routes.RemoveAll(route.IsPartOf) > 0;
    }

    public IReadOnlyList<NetworkRule> Rules()
    {
        lock (_lock)
            return [.. _rules];
    }

    public void Add(NetworkRule rule)
    {
        lock (_lock)
            _rules.Add(rule);
    }

    public bool Remove(NetworkRule rule)
    {
        lock (_lock)
            return _rules.Remove(rule);
    }
}
