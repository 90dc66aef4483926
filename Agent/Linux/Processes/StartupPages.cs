using System.Globalization;
using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Linux.Processes;

/// <summary>
/// A NativeAOT program unpacks its type tables from its own file when it starts, and never reads the packed form again.
/// mlockall(2) would pin those megabytes for good.
/// </summary>
public static partial class StartupPages
{
    private const int DontNeed = 4; // asm-generic/mman-common.h MADV_DONTNEED

    /// <summary>Unmaps the program's read-only data; what is used later is mapped again. It has no effect once memory is locked.</summary>
    public static void Release()
    {
        if (Environment.ProcessPath is not { } program)
            return;
        foreach (var (start, length) in Unchanged(File.ReadLines("/proc/self/smaps"), program).ToList())
            _ = Advise(start, length, DontNeed);
    }

    /// <summary>Leaves out what the loader relocated before it made it read-only: that would come back without the relocations.</summary>
    /// <param name="smaps">See proc_pid_smaps(5).</param>
    public static IEnumerable<(nuint Start, nuint Length)> Unchanged(IEnumerable<string> smaps, string program)
    {
        ArgumentNullException.ThrowIfNull(smaps);
        string[]? range = null;
        foreach (var line in smaps)
        {
            switch (line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries))
            {
                case [var addresses, "r--p", _, _, _, var file] when string.Equals(file, program, StringComparison.Ordinal):
                    range = addresses.Split('-');
                    break;
                case ["Anonymous:", var size, _]:
                    if (range is [var start, var end] && size == "0")
                        yield return (Address(start), Address(end) - Address(start));
                    range = null;
                    break;
            }
        }
    }

    private static nuint Address(string hex) => nuint.Parse(hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nuint start, nuint length, int advice);
}
