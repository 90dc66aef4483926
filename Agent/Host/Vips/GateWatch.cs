using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>Repairs the VIP filter on a thread of its own as soon as the kernel reports a change.</summary>
internal sealed partial class GateWatch : IDisposable
{
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMilliseconds(250);

    private readonly IGate _filter;
    private readonly VipFilterControl _gate;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _end = new();
    private Task _thread = Task.CompletedTask;
    private string? _limitation;
    private string? _refusal;

    public GateWatch(IGate filter, VipFilterControl gate, ILogger<GateWatch> log)
    {
        (_filter, _gate, _log) = (filter, gate, log);
    }

    public void Start() => _thread = Threads.Start("filter", Run);

    public void Dispose()
    {
        if (_end.IsCancellationRequested)
            return;
        _end.Cancel();
        if (_thread.Wait(TimeSpan.FromSeconds(2)))
            _end.Dispose();
    }

    private void Run()
    {
        RealTime.TryRaise(RealTime.BelowTheLoop); // a takeover waits while this thread writes the tables
        while (!_end.IsCancellationRequested)
        {
            try
            {
                _gate.Repair();
                var limitation = _filter.Supported ? _filter.Limitation : null;
                if (limitation != _limitation && (_limitation = limitation) is not null)
                    LogLimited(_limitation);
                _refusal = null;
                _end.Token.WaitHandle.WaitOne(VipFilterControl.RepairPause);
                _filter.WaitForChange(_end.Token);
            }
            catch (KernelException e)
            {
                if (e.Message != _refusal)
                    LogRefused(_refusal = e.Message);
                _end.Token.WaitHandle.WaitOne(PauseAfterRefusal);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "the VIP filter relies on nftables alone: a flush lifts it if this agent hangs: {Reason}")]
    private partial void LogLimited(string reason);

    [LoggerMessage(LogLevel.Error, "the VIP filter cannot be repaired; trying again: {Reason}")]
    private partial void LogRefused(string reason);
}
