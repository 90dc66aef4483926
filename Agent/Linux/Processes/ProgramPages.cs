using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Processes;

/// <summary>
/// Keeps the NativeAOT agent and its libraries in memory, so that code which first runs in a takeover does not wait for the disk.
/// No smaller part would do: generic code lies all over the program, and a garbage collection or an exception reads the unwind tables
/// of whatever is running.
/// </summary>
public static partial class ProgramPages
{
    private const int DontNeed = 4; // asm-generic/mman-common.h MADV_DONTNEED

    /// <summary>
    /// The program unpacks its type tables when it starts, and never reads the packed form again. Call this before memory is locked.
    /// </summary>
    public static void ReleasePackedTables()
    {
        if (RuntimeFeature.IsDynamicCodeSupported)
            return;
        FindPackedTables(out var start, out var end);
        _ = Advise(start, end - start, DontNeed);
    }

    /// <summary>Reads and locks the files that are mapped now. It does nothing on the .NET runtime, which maps far more.</summary>
    /// <returns>The kernel's first refusal, or null.</returns>
    public static string? TryLock()
    {
        if (RuntimeFeature.IsDynamicCodeSupported)
            return null;
        if (RealTime.TryLockUsedMemory() is { } forbidden)
            return forbidden;
        FindPackedTables(out var packedStart, out var packedEnd);
        string? refusal = null;
        foreach (var (start, end) in FileRanges(File.ReadAllLines("/proc/self/maps"), except: (packedStart, packedEnd)))
        {
            if (Lock(start, end - start) != 0)
                refusal ??= KernelError.Name(Errno.Last);
        }

        return refusal;
    }

    /// <summary>The addresses at which files can be read.</summary>
    /// <param name="maps">See proc_pid_maps(5).</param>
    public static IEnumerable<(nuint Start, nuint End)> FileRanges(IEnumerable<string> maps, (nuint Start, nuint End) except)
    {
        foreach (var line in maps)
        {
            if (line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries) is not [var addresses, ['r', ..], _, _, _, ['/', ..]])
                continue;
            var bounds = addresses.Split('-');
            var start = Address(bounds[0]);
            var end = Address(bounds[1]);
            if (start < except.Start)
                yield return (start, Math.Min(end, except.Start));
            if (end > except.End)
                yield return (Math.Max(start, except.End), end);
        }
    }

    private static nuint Address(string hex) => nuint.Parse(hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    /// <summary>build/packaging/packed-tables.c, which is linked into the NativeAOT agent.</summary>
    [LibraryImport("packed-tables", EntryPoint = "find_packed_tables")]
    private static partial void FindPackedTables(out nuint start, out nuint end);

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nuint start, nuint length, int advice);

    [LibraryImport("libc", EntryPoint = "mlock", SetLastError = true)]
    private static partial int Lock(nuint start, nuint length);
}
