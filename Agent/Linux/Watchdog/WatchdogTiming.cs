using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Watchdog;

/// <summary>The times that a driver has accepted, in seconds.</summary>
/// <param name="Pretimeout">This long before the timeout the driver raises an interrupt, on which the kernel may panic. 0: never.</param>
internal readonly record struct WatchdogTiming(int Timeout, int Pretimeout)
{
    // linux/watchdog.h, asm-generic/ioctl.h: _IOWR('W', 6, int), _IOWR('W', 8, int), _IOR('W', 9, int).
    public const uint SetTimeout = 0xC0045706; // WDIOC_SETTIMEOUT
    public const uint SetPretimeout = 0xC0045708; // WDIOC_SETPRETIMEOUT
    public const uint GetPretimeout = 0x80045709; // WDIOC_GETPRETIMEOUT

    /// <summary>An ioctl of the device. Returns 0 or the errno.</summary>
    public delegate int Driver(uint request, ref int value);

    /// <summary>
    /// Sets the timeout and clears the pretimeout: hpwdt's is 9 s by default, which leaves 1 s of our default timeout. Where the driver
    /// keeps a pretimeout, the timeout is extended by it.
    /// </summary>
    /// <exception cref="KernelException">The driver refuses the timeout, or leaves no time before its pretimeout.</exception>
    public static WatchdogTiming Negotiate(string path, int seconds, Driver driver)
    {
        ClearPretimeout(driver); // first, because a driver may refuse a timeout below its pretimeout
        var timing = Set(seconds);
        if (timing.Pretimeout > 0 && timing.Timeout - timing.Pretimeout < seconds)
        {
            var extended = seconds + timing.Pretimeout;
            if (driver(SetTimeout, ref extended) == 0)
                timing = new(extended, ClearPretimeout(driver));
        }

        return timing.Timeout > timing.Pretimeout
            ? timing
            : throw new KernelException($"clear the pretimeout of {timing.Pretimeout} s of the watchdog {path}", Errno.Invalid);

        WatchdogTiming Set(int timeout) => driver(SetTimeout, ref timeout) is not 0 and var errno
            ? throw new KernelException($"set the watchdog {path} to {seconds} s", errno)
            : new(timeout, ClearPretimeout(driver));
    }

    /// <summary>Returns the pretimeout that remains. Most drivers have none, and refuse one or both requests.</summary>
    private static int ClearPretimeout(Driver driver)
    {
        var seconds = 0;
        if (driver(GetPretimeout, ref seconds) == 0 && seconds == 0)
            return 0;
        seconds = 0;
        _ = driver(SetPretimeout, ref seconds);
        return driver(GetPretimeout, ref seconds) == 0 ? seconds : 0;
    }
}
