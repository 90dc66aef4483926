using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Linux.Files;

/// <summary>The size of a file system, and what ordinary users may still use of it (statvfs(3)).</summary>
/// <param name="Inodes">0 if the file system has no fixed number.</param>
public sealed partial record DiskSpace(ulong Bytes, ulong FreeBytes, ulong Inodes, ulong FreeInodes)
{
    /// <summary>Null if the path leads nowhere, or the file system does not answer.</summary>
    public static DiskSpace? Of(string path) => Measure(path, out var status) == 0
        ? new DiskSpace(status.Blocks * status.BlockSize, status.FreeBlocks * status.BlockSize, status.Inodes, status.FreeInodes)
        : null;

    [LibraryImport("libc", EntryPoint = "statvfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Measure(string path, out Status status);

    /// <summary>struct statvfs on 64-bit processors.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 112)]
    private struct Status
    {
        [FieldOffset(8)] public ulong BlockSize;
        [FieldOffset(16)] public ulong Blocks;
        [FieldOffset(32)] public ulong FreeBlocks;
        [FieldOffset(40)] public ulong Inodes;
        [FieldOffset(56)] public ulong FreeInodes;
    }
}
