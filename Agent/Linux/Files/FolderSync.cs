using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Files;

/// <summary>fsync(2) of a folder, which .NET's own files refuse to open: only then is a new or renamed entry itself on disk.</summary>
public static partial class FolderSync
{
    // O_RDONLY | O_CLOEXEC. O_DIRECTORY has a different value on each architecture, and fsync does not need it.
    private const int ReadCloseOnExec = 0x80000;

    /// <exception cref="KernelException">There is no such folder, or its disk refuses.</exception>
    public static void Flush(string folder)
    {
        using var descriptor = Libc.Open(folder, ReadCloseOnExec).OrThrow($"open the directory {folder}");
        if (Sync(descriptor) != 0)
            throw new KernelException($"write the directory {folder} to disk", Marshal.GetLastPInvokeError());
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(FileDescriptor descriptor);
}
