using System.Globalization;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Watchdog;

namespace ClusterPortal.Agent.Linux.Tests.Watchdog;

/// <summary>An ordinary file stands for the device.</summary>
public sealed class WatchdogHolderTests : IDisposable
{
    private const int WriteCloseOnExec = 0x80001;

    private readonly string _path = Path.GetTempFileName();
    private readonly FileDescriptor _device;
    private readonly WatchdogHolder _holder;

    public WatchdogHolderTests()
    {
        _device = Libc.Open(_path, WriteCloseOnExec);
        _holder = new WatchdogHolder(_path, _device);
        _holder.Ensure();
    }

    [Fact]
    public void It_keeps_the_device_open_after_the_agent_until_the_next_agent_wants_it()
    {
        _holder.Retire(end: false);
        _device.Dispose();
        var process = Assert.Single(Holders());
        Wait.Until(() => File.ReadAllText($"/proc/{process}/cmdline").StartsWith('@')); // systemd's last phase spares it
        Assert.False(WatchdogHolder.EndLeftOver(_path + "-other"));
        Assert.Equal([process], Holders());
        Assert.True(WatchdogHolder.EndLeftOver(_path));
        Wait.Until(() => Holders().Count == 0);
    }

    [Fact]
    public void One_that_is_killed_is_replaced_but_none_follows_the_end()
    {
        var first = Assert.Single(Holders());
        ProcessSignal.Send(first, Signal.Kill);
        Wait.Until(() =>
        {
            _holder.Ensure();
            return Holders() is [var next] && next != first;
        });
        _holder.Retire(end: true);
        _holder.Ensure();
        Wait.Until(() => Holders().Count == 0);
    }

    public void Dispose()
    {
        _holder.Retire(end: true);
        _device.Dispose();
        File.Delete(_path);
    }

    private List<int> Holders() => [.. Directory.EnumerateDirectories("/proc")
        .Where(folder => char.IsAsciiDigit(folder[^1]) && Holds(folder))
        .Select(folder => int.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture))];

    private bool Holds(string folder)
    {
        try
        {
            return new FileInfo($"{folder}/fd/3").LinkTarget == _path;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
