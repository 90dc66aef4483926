using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Whether systemd is set to use the agent's watchdog device too (systemd-system.conf(5)).</summary>
internal static class SystemdWatchdog
{
    private const string Runtime = "RuntimeWatchdog";

    /// <summary>ShutdownWatchdog is the name of RebootWatchdog before systemd 243.</summary>
    private static readonly string[] Timers = [Runtime, "RebootWatchdog", "ShutdownWatchdog", "KExecWatchdog"];

    /// <summary>Null without systemd, or if it does not answer.</summary>
    public static PreflightFinding? Check(string device)
    {
        if (!Directory.Exists("/run/systemd/system"))
            return null;
        var properties = string.Join(',', Timers.Select(timer => timer + "USec"));
        var end = ProgramRun.Run(new ProgramCall("systemctl", "show", $"--property={properties},WatchdogDevice"), TimeSpan.FromSeconds(20));
        return end.Ok ? Judge(device, end.Output) : null;
    }

    /// <param name="shown">The manager's properties, as <c>systemctl show</c> prints them.</param>
    public static PreflightFinding Judge(string device, string shown)
    {
        var values = shown.Split('\n').Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2)
            .ToLookup(pair => pair[0], pair => pair[1].Trim(), StringComparer.Ordinal);
        var used = Timers.Where(timer => values[timer + "USec"].Any(value => value != "0")).ToList();
        var theirs = values["WatchdogDevice"].FirstOrDefault(value => value.Length > 0) ?? "/dev/watchdog0";
        if (used.Count == 0 || Canonical(theirs) != Canonical(device))
            return Finding("good", $"systemd leaves {device} to the agent");
        var remedy = string.Join(", ", used.Select(timer => timer + "Sec=0"));
        return used[0] == Runtime
            ? Finding("bad",
                $"systemd and the agent both want {device}. Set {remedy} in /etc/systemd/system.conf and reboot.")
            : Finding("warn",
                $"At a reboot systemd may feed {device}. Set {remedy} in /etc/systemd/system.conf and run systemctl daemon-reexec.");
    }

    private static PreflightFinding Finding(string grade, Sentence detail) => new(PreflightCheck.Watchdog, grade, Sentence.Text(detail));

    // The kernel offers its first watchdog under two names.
    private static string Canonical(string device)
    {
        try
        {
            device = File.ResolveLinkTarget(device, returnFinalTarget: true)?.FullName ?? device;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A device that does not exist is compared by its name.
        }

        return device == "/dev/watchdog" ? "/dev/watchdog0" : device;
    }
}
