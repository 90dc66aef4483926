using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Events;

/// <summary>A real disk that is full: a tmpfs of 128 kB.</summary>
public sealed class FullDiskTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [RootFact]
    public void Events_wait_for_room_and_none_comes_twice()
    {
        TwoHosts.Command("mount", $"-t tmpfs -o size=128k cpht {_folder.Path}");
        try
        {
            using var log = new EventLog(() => EventSpool.Open(_folder["events"]), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
            log.Open();
            for (var i = 0; i < 10; i++)
                Emit(log, i);
            Wait.Until(() => log.Pending == 10, () => "ten events are not written");
            var filling = _folder["filling"];
            Fill(filling);
            for (var i = 10; i < 200; i++) // more than is left in the last page
                Emit(log, i);
            Wait.Until(() => log.DiskRefuses, () => "the disk takes everything");
            File.Delete(filling);
            Wait.Until(() => log.Pending == 200, () => "the events are not written though there is room again");
            Assert.Equal(Enumerable.Range(0, 200).Select(i => $"{i}"), log.Spooled().Select(e => e.Data["members"]));
            Assert.False(log.DiskRefuses);
        }
        finally
        {
            TwoHosts.Command("umount", $"--lazy {_folder.Path}");
        }
    }

    private static void Emit(EventLog log, int number) => log.Emit(EventKind.ViewProposed, EventSeverity.Debug, ("members", $"{number}"));

    private static void Fill(string path)
    {
        using var file = new FileStream(path, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, BufferSize = 0 });
        try
        {
            for (var i = 0; i < 1_000; i++)
                file.Write(new byte[1024]);
        }
        catch (IOException)
        {
            return; // full, as it should be
        }

        Assert.Fail("the disk is not full after a megabyte");
    }
}
