using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Waits for changes of links and addresses on a thread of its own, and passes them to a worker, never more than one at a time.
/// </summary>
internal sealed partial class AddressWatch(IKernel kernel, Worker worker, Action<AddressChanges> changed, ILogger log) : IDisposable
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _end = new();
    private readonly Lock _lock = new();
    private AddressChanges? _waiting;
    private Task? _thread;

    /// <summary>Calling it again changes nothing.</summary>
    public void Start()
    {
        lock (_lock)
        {
            if (_thread is not null || _end.IsCancellationRequested)
                return;
            _thread = Threads.Start("addresses", Run);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            if (_end.IsCancellationRequested)
                return;
            _end.Cancel();
        }

        if (_thread?.Wait(TimeSpan.FromSeconds(2)) != false)
            _end.Dispose();
    }

    private void Run()
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                kernel.Addresses.Watch(Pass, _end.Token);
            }
            catch (KernelException e)
            {
                LogRefused(log, e.Message); // the inspection before each renewal still finds every change
                _end.Token.WaitHandle.WaitOne(Retry);
            }
        }
    }

    private void Pass(AddressChanges changes)
    {
        lock (_lock)
        {
            if (_waiting is null)
                worker.Post(() => changed(Take()));
            (_waiting ??= new()).Add(changes);
        }
    }

    private AddressChanges Take()
    {
        lock (_lock)
        {
            var changes = _waiting!;
            _waiting = null;
            return changes;
        }
    }

    [LoggerMessage(LogLevel.Debug, "watching addresses: {Reason}")]
    private static partial void LogRefused(ILogger log, string reason);
}
