using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Watchdog;

/// <summary>
/// /dev/watchdog (Documentation/watchdog/watchdog-api.rst): armed by being opened, it resets the machine once nobody has fed it for its timeout.
/// Unless it is disarmed it goes on counting when the agent ends, and a <see cref="WatchdogHolder"/> keeps it open.
/// </summary>
public sealed partial class WatchdogDevice : IDisposable
{
    private const nuint KeepAlive = 0x80045705; // linux/watchdog.h WDIOC_KEEPALIVE, _IOR('W', 5, int)
    private const int WriteCloseOnExec = 0x1 | 0x80000; // asm-generic/fcntl.h O_WRONLY | O_CLOEXEC

    private readonly string _path;
    private readonly FileDescriptor _device;
    private readonly WatchdogHolder _holder;

    private WatchdogDevice(string path, FileDescriptor device, WatchdogTiming timing)
    {
        _path = path;
        _device = device;
        _holder = new WatchdogHolder(path, device);
        Timeout = TimeSpan.FromSeconds(timing.Timeout);
        Pretimeout = TimeSpan.FromSeconds(timing.Pretimeout);
    }

    /// <value>What the driver took: whole seconds, maybe others than were asked for.</value>
    public TimeSpan Timeout { get; }

    /// <value>Zero, unless the driver insists on an interrupt this long before the timeout.</value>
    public TimeSpan Pretimeout { get; }

    /// <summary>Opens and so arms it. Takes it over from the holder of an earlier agent.</summary>
    /// <exception cref="KernelException">There is none (ENOENT), somebody else has it (EBUSY), or it takes no timeout.</exception>
    public static unsafe WatchdogDevice Arm(string path, TimeSpan timeout)
    {
        var device = OpenExclusive(path);
        try
        {
            return new WatchdogDevice(path, device, WatchdogTiming.Negotiate(path, (int)Math.Ceiling(timeout.TotalSeconds), Ask));
        }
        catch (KernelException)
        {
            Write(device, (byte)'V');
            device.Dispose();
            throw;
        }

        int Ask(uint request, ref int value)
        {
            fixed (int* argument = &value)
                return Control(device, request, argument) == 0 ? 0 : Errno.Last;
        }
    }

    /// <summary>Starts the holder, or replaces one that was killed. It may block, so not for the thread that feeds.</summary>
    /// <exception cref="KernelException">The holder could not be started.</exception>
    public void EnsureHolder() => _holder.Ensure();

    /// <exception cref="KernelException">The driver refuses: the machine will be reset.</exception>
    public unsafe void Feed()
    {
        var unused = 0;
        Errno.OrThrow(Control(_device, KeepAlive, &unused), $"feed the watchdog {_path}");
    }

    /// <summary>Sets another timeout than the negotiated one, or that one again. The kernel also feeds the watchdog.</summary>
    /// <exception cref="KernelException">The driver refuses it.</exception>
    public unsafe void SetTimeout(TimeSpan timeout)
    {
        var seconds = (int)timeout.TotalSeconds;
        Errno.OrThrow(Control(_device, WatchdogTiming.SetTimeout, &seconds), $"set the watchdog {_path} to {(int)timeout.TotalSeconds} s");
    }

    /// <summary>The magic close: nothing is reset afterwards. A driver loaded with nowayout does not listen to it.</summary>
    public void Disarm()
    {
        Write(_device, (byte)'V');
        PassOn();
    }

    /// <summary>Leaves it armed, and closed for the next agent to open.</summary>
    public void PassOn()
    {
        _holder.Retire(end: true);
        _device.Dispose();
    }

    /// <summary>Leaves it armed, and open in the holder.</summary>
    public void Dispose()
    {
        _holder.Retire(end: false);
        _device.Dispose();
    }

    private static FileDescriptor OpenExclusive(string path)
    {
        var device = Open(path, WriteCloseOnExec);
        var errno = Errno.Last;
        if (device.IsInvalid && errno == Errno.Busy && WatchdogHolder.EndLeftOver(path))
            WatchdogHolder.WaitForExit(() => !(device = Open(path, WriteCloseOnExec)).IsInvalid || (errno = Errno.Last) != Errno.Busy);
        return device.IsInvalid ? throw new KernelException($"open the watchdog {path}", errno) : device;
    }

    private static unsafe void Write(FileDescriptor device, byte value) => Libc.Write(device, &value, 1);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial FileDescriptor Open(string path, int flags);

    /// <summary>ioctl(2) with a pointer as argument. Variadic in C: on x86-64 and arm64 Linux a pointer is passed alike.</summary>
    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static unsafe partial int Control(FileDescriptor device, nuint request, int* value);
}
