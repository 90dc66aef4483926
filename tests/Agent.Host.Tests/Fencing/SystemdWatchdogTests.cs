using ClusterPortal.Agent.Host.Inspection.Readiness;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

public sealed class SystemdWatchdogTests
{
    /// <summary>What systemd 252 prints with its default settings.</summary>
    private const string Defaults = "WatchdogDevice=\nRuntimeWatchdogUSec=0\nRebootWatchdogUSec=10min\nKExecWatchdogUSec=0\n";

    [Theory]
    [InlineData("/dev/watchdog", "=10min", "=10min", "warn", "Set RebootWatchdogSec=0 in")]
    [InlineData("/dev/watchdog0", "KExecWatchdogUSec=0", "KExecWatchdogUSec=1min", "warn", "Set RebootWatchdogSec=0, KExecWatchdogSec=0")]
    [InlineData("/dev/watchdog", "RuntimeWatchdogUSec=0", "RuntimeWatchdogUSec=30s", "bad", "Set RuntimeWatchdogSec=0, Reboot")]
    [InlineData("/dev/watchdog", "=10min", "=0", "good", "leaves /dev/watchdog to the agent")]
    [InlineData("/dev/watchdog1", "=10min", "=10min", "good", "leaves /dev/watchdog1 to the agent")]
    [InlineData("/dev/watchdog1", "Device=", "Device=/dev/watchdog1", "warn", "may feed /dev/watchdog1")]
    public void The_preflight_names_the_settings_with_which_systemd_uses_the_same_device(
        string device, string from, string to, string grade, string detail)
    {
        var finding = SystemdWatchdog.Judge(device, Defaults.Replace(from, to, StringComparison.Ordinal));
        Assert.Equal(grade, finding.Grade);
        Assert.Contains(detail, finding.Detail, StringComparison.Ordinal);
    }
}
