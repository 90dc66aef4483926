using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Linux.Processes;

/// <summary>The C library's heap, which holds OpenSSL's memory.</summary>
public static partial class NativeHeap
{
    private const int ArenaMax = -8; // malloc.h M_ARENA_MAX
    private const int Arenas = 2;

    /// <summary>
    /// By default, threads spread over eight arenas for each CPU. A locked arena does not shrink, so each would grow to the peak of all
    /// TLS connections in turn. Call this before the threads start (mallopt(3)).
    /// </summary>
    public static void LimitArenas() => _ = SetOption(ArenaMax, Arenas);

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetOption(int option, int value);
}
