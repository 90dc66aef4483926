using ClusterPortal.Agent.Linux;

namespace ClusterPortal.Tests.Support;

internal sealed class MemoryTunnels : ITunnels
{
    private readonly Lock _lock = new();
    private readonly HashSet<TunnelEnd> _open = [];

    public bool IsOpen(TunnelEnd end)
    {
        lock (_lock)
            return _open.Contains(end);
    }

    public void Open(TunnelEnd end)
    {
        lock (_lock)
            _open.Add(end);
    }

    public void Close(TunnelEnd end)
    {
        lock (_lock)
            _open.Remove(end);
    }
}
