using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// Renews the nftables timeout on a thread of its own. The kernel runs one nftables transaction at a time, and another program's may take
/// seconds; heartbeats must not wait for it. A renewal that is late only closes the filter early.
/// </summary>
internal sealed class NftRenewer(Action renew) : IDisposable
{
    private readonly AutoResetEvent _asked = new(initialState: false);
    private Task? _thread;
    private volatile bool _ending;

    /// <summary>Before the first <see cref="Ask"/>; again it does nothing.</summary>
    public void Start()
    {
        if (_thread is not null)
            return;
        _thread = Threads.Start("lease", Run);
    }

    /// <summary>Returns at once. Requests made during a renewal become one.</summary>
    public void Ask() => _asked.Set();

    public void Dispose()
    {
        if (_ending)
            return;
        _ending = true;
        _asked.Set();
        _thread?.Wait();
        _asked.Dispose();
    }

    private void Run()
    {
        RealTime.TryRaise(RealTime.BelowTheLoop);
        while (_asked.WaitOne() && !_ending)
            renew();
    }
}
