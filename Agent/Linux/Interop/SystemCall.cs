using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Linux.Interop;

/// <summary>
/// Numbers of the system calls that glibc 2.27 has no wrapper for. Every other constant and structure in this project is the same on
/// x86-64 and arm64; O_DIRECTORY, O_NOFOLLOW, O_DIRECT, struct stat and struct epoll_event are not, so none of them is used.
/// </summary>
internal static class SystemCall
{
    public static readonly nint Bpf = Number(x64: 321, arm64: 280);
    public static readonly nint Statx = Number(x64: 332, arm64: 291);
    public static readonly nint RenameAt2 = Number(x64: 316, arm64: 276);
    public static readonly nint GetTid = Number(x64: 186, arm64: 178);

    private static nint Number(int x64, int arm64) => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => x64,
        Architecture.Arm64 => arm64,
        _ => -1, // ENOSYS
    };
}
