using ClusterPortal.Agent.Host.Platform.Programs;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Resources.Fencing;

/// <summary>The kernel's software watchdog, for machines without a hardware one.</summary>
public static partial class Softdog
{
    /// <summary>Only for the names that softdog gets when it is the first watchdog.</summary>
    public static void LoadIfMissing(string device, ILogger log)
    {
        if (device is not ("/dev/watchdog" or "/dev/watchdog0") || Exists(device))
            return;
        // Some kernels default to nowayout, with which a clean stop of the agent would reset the machine.
        var end = ProgramRun.Run(new ProgramCall("modprobe", "softdog", "nowayout=0"), TimeSpan.FromSeconds(10));
        if (end.Ok)
            LogLoaded(log, device);
        else
            LogFailed(log, device, end.Reason.ToString());
    }

    // File.Exists is also true for a symbolic link that leads nowhere.
    private static bool Exists(string device) =>
        File.Exists(device) && (File.ResolveLinkTarget(device, returnFinalTarget: true)?.Exists ?? true);

    [LoggerMessage(LogLevel.Information, "there was no {Device}, so the module softdog was loaded")]
    private static partial void LogLoaded(ILogger log, string device);

    [LoggerMessage(LogLevel.Error, "there is no {Device}, and the module softdog cannot be loaded: {Reason}")]
    private static partial void LogFailed(ILogger log, string device, string reason);
}
