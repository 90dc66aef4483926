using ClusterPortal.Agent.Host.Resources.Fencing;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

public sealed class WatchdogTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public void What_is_no_watchdog_is_refused_with_the_reason()
    {
        File.WriteAllText(_folder["file"], "");
        Assert.Null(WatchdogKeeper.Arm(_folder["file"], TimeSpan.FromSeconds(5), NullLogger<WatchdogKeeper>.Instance, out var refusal));
        Assert.Contains("Inappropriate ioctl", refusal, StringComparison.Ordinal);
        Assert.Null(WatchdogKeeper.Arm(_folder["none"], TimeSpan.FromSeconds(5), NullLogger<WatchdogKeeper>.Instance, out refusal));
        Assert.Contains("No such file", refusal, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();
}
