using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Events;

/// <summary>A disk that neither writes nor refuses.</summary>
public sealed class HungDiskTests
{
    [Fact]
    public async Task It_holds_up_neither_who_tells_nor_who_speaks_with_the_portal_nor_the_end()
    {
        const TaskCreationOptions apart = TaskCreationOptions.RunContinuationsAsynchronously; // never on the thread that hangs
        var (hangs, goesOn) = (new TaskCompletionSource(apart), new TaskCompletionSource(apart));
        var log = new EventLog(Open, new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        log.Open();
        log.Emit(EventKind.ViewProposed, EventSeverity.Debug);
        await hangs.Task.WaitAsync(TimeSpan.FromMinutes(1));

        log.Emit(EventKind.ViewProposed, EventSeverity.Debug);
        log.Acknowledge(7);
        Assert.Empty(log.Batch(10, 10_000));
        log.Dispose();
        goesOn.SetResult();

        EventSpool Open()
        {
            hangs.TrySetResult();
            goesOn.Task.Wait();
            throw new IOException("the disk is gone");
        }
    }
}
