using System.Globalization;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Watchdog;

/// <summary>
/// An idle shell that shares the agent's open watchdog and outlives the agent, so that the reset comes when the other nodes expect it.
/// The last close of the device feeds it once more, or stops a driver without magic close (watchdog_release in watchdog_dev.c). And once
/// it is closed, systemd opens and feeds it during a reboot or kexec, or with RuntimeWatchdogSec. Safe from any thread.
/// </summary>
internal sealed class WatchdogHolder(string path, FileDescriptor device)
{
    private const int NoHang = 1; // sys/wait.h WNOHANG
    private const int RoundRobin = 2; // linux/sched.h SCHED_RR

    private static readonly TimeSpan LongestExit = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private int _process;
    private volatile bool _retired;

    /// <summary>Starts the process unless it runs. That reads the disk, so it may block.</summary>
    /// <exception cref="KernelException">It could not be started.</exception>
    public void Ensure()
    {
        lock (_lock)
        {
            if (_retired || (_process != 0 && !Reaped(_process)))
                return;
            _process = 0;
            _process = DescriptorSpawn.Start("/bin/sh", Arguments(path), device);
            OnProc(() => File.WriteAllText($"/proc/{_process}/oom_score_adj", "-1000"));
            if (_retired)
                EndProcess();
        }
    }

    /// <summary>Starts no process from now on.</summary>
    /// <param name="end">Whether the present one ends too, so that the device can really be closed.</param>
    public void Retire(bool end)
    {
        if (!_lock.TryEnter(LongestExit))
        {
            _retired = end; // the start that hangs ends its process itself
            return;
        }

        try
        {
            _retired = true;
            if (end && _process != 0)
                EndProcess();
        }
        finally
        {
            _lock.Exit();
        }
    }

    /// <summary>Kills the holder that an earlier agent left on the device. False if there is none.</summary>
    public static bool EndLeftOver(string path)
    {
        var (commandLine, found) = (string.Concat(Arguments(path).Select(argument => argument + '\0')), false);
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var process))
                continue;
            OnProc(() =>
            {
                // The name comes first, because reading the command line of a stuck process can block.
                if (File.ReadAllText($"{folder}/comm") != "sh\n" || File.ReadAllText($"{folder}/cmdline") != commandLine)
                    return;
                Kill(process);
                found = true;
            });
        }

        return found;
    }

    /// <summary>Polls for as long as a killed holder may take to exit.</summary>
    public static void WaitForExit(Func<bool> exited) => Polling.Until(exited, LongestExit, TimeSpan.FromMilliseconds(1));

    // systemd's last phase kills every process except those whose argv[0] begins with @. Later versions must find this command line.
    private static string[] Arguments(string path) => ["@clusterportal-watchdog", "-c", "trap '' HUP INT TERM; read line", path];

    // At real-time priority it exits at once on a busy machine. During a restart in place nobody renews the lease meanwhile.
    private static unsafe void Kill(int process)
    {
        var priority = RealTime.BelowTheLoop;
        _ = Libc.SetScheduler(process, RoundRobin, &priority);
        ProcessSignal.Send(process, Signal.Kill);
    }

    private static unsafe bool Reaped(int process) => Libc.WaitFor(process, null, NoHang) != 0;

    private static void OnProc(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or this one lacks the privilege.
        }
    }

    private void EndProcess()
    {
        Kill(_process);
        WaitForExit(() => Reaped(_process));
        _process = 0;
    }
}
