using System.Net;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Gate;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Tests.Support;

internal sealed class MemoryGate(MemoryClock clock) : IGate
{
    private readonly HashSet<IPAddress> _open = [];
    private HashSet<IPAddress> _held = [];
    private TimeSpan _end;
    private bool _tampered;
    private bool _released;

    public bool Supported => true;

    public string? Limitation => null;

    public void Adopt(IReadOnlyList<IPAddress> addresses, long leaseEnd)
    {
        lock (_open)
        {
            _open.UnionWith(addresses);
            _end = clock.Now + Left(leaseEnd);
        }
    }

    public void Install(GatePlan plan)
    {
        lock (_open)
        {
            _held = [.. plan.Held.Keys];
            _open.IntersectWith(_held);
            _released = false;
        }
    }

    public void KeepAwake(bool isAdding)
    {
        // This filter is never dormant.
    }

    public void Stage(IReadOnlyList<IPAddress> addresses)
    {
        // Opening is not slow here, so nothing is done in advance.
    }

    public bool Open(IReadOnlyList<IPAddress> addresses, long leaseEnd)
    {
        lock (_open)
        {
            if (Left(leaseEnd) < GateLease.Shortest || (_open.Count > 0 && clock.Now >= _end))
                return false;
            Adopt([.. addresses.Where(_held.Contains)], leaseEnd);
            return true;
        }
    }

    public bool Renew(long leaseEnd)
    {
        lock (_open)
        {
            if (_open.Count > 0 && clock.Now < _end)
                _end = clock.Now + Left(leaseEnd);
            return _open.Count == 0 || clock.Now < _end;
        }
    }

    public void Close(IReadOnlyList<IPAddress> addresses)
    {
        lock (_open)
            _open.ExceptWith(addresses);
    }

    public void WaitForChange(CancellationToken cancellationToken)
    {
        using var cancelled = cancellationToken.Register(Notify);
        lock (_open)
        {
            while ((!_tampered || _released) && !cancellationToken.IsCancellationRequested)
                Monitor.Wait(_open);
        }
    }

    public Sentence? Repair()
    {
        lock (_open)
        {
            if (!_tampered || _released)
                return null;
            _tampered = false;
            return $"its nftables table was deleted";
        }
    }

    public void Remove()
    {
        lock (_open)
        {
            _held = [];
            _open.Clear();
        }
    }

    public void Release()
    {
        lock (_open)
            _released = true;
    }

    public void Tamper()
    {
        lock (_open)
            _tampered = _held.Count > 0;
        Notify();
    }

    public bool Passes(IPAddress address)
    {
        lock (_open)
            return _tampered || !_held.Contains(address) || (_open.Contains(address) && clock.Now < _end);
    }

    private static TimeSpan Left(long leaseEnd) => TimeSpan.FromTicks(Math.Max(leaseEnd, 0) - BootClock.Ticks);

    private void Notify()
    {
        lock (_open)
            Monitor.PulseAll(_open);
    }

    public void GuardPorts(IReadOnlyList<int> ports)
    {
        // This kernel has no sockets.
    }
}
