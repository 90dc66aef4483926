using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Files;

/// <summary>Swaps two names atomically (renameat2(2), RENAME_EXCHANGE). Unlike a rename over a file, it frees no blocks.</summary>
public static partial class FileExchange
{
    private const int WorkingDirectory = -100;
    private const uint Exchange = 2;

    /// <summary>False if it did not happen, for example because one of them is missing or the file system cannot do it.</summary>
    public static bool TrySwap(string one, string other) =>
        Rename(SystemCall.RenameAt2, WorkingDirectory, one, WorkingDirectory, other, Exchange) == 0;

    [LibraryImport("libc", EntryPoint = "syscall", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint Rename(nint number, nint fromFolder, string from, nint toFolder, string to, nuint flags);
}
