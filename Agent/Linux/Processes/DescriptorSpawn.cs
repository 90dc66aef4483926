using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Processes;

/// <summary>posix_spawn(3), because System.Diagnostics can neither pass a file descriptor on nor set argv[0].</summary>
internal static unsafe partial class DescriptorSpawn
{
    private const int CloseOnExec = 0x80000; // asm-generic/fcntl.h O_CLOEXEC
    private const short NewSession = 0x80; // spawn.h POSIX_SPAWN_SETSID

    /// <summary>Room for either opaque structure; glibc's larger one has 336 bytes.</summary>
    private const int OpaqueWords = 128;

    /// <summary>
    /// Starts the program in a session of its own, without environment, with <paramref name="inherited"/> as descriptor 3. Its standard
    /// streams are the ends of one pipe, so a read blocks until the child writes. The caller reaps it.
    /// </summary>
    /// <exception cref="KernelException">It could not be started.</exception>
    public static int Start(string program, string[] arguments, FileDescriptor inherited)
    {
        var pipe = stackalloc int[2];
        var actions = stackalloc long[OpaqueWords];
        var attributes = stackalloc long[OpaqueWords];
        var asked = $"start {program}";
        Errno.OrThrow(Pipe(pipe, CloseOnExec), asked);
        _ = InitActions(actions); // in glibc these two only clear the memory
        _ = InitAttributes(attributes);
        try
        {
            Check(SetFlags(attributes, NewSession));
            Check(AddDuplicate(actions, pipe[0], 0));
            Check(AddDuplicate(actions, pipe[1], 1));
            Check(AddDuplicate(actions, pipe[1], 2));
            Check(AddDuplicate(actions, (int)inherited.DangerousGetHandle(), 3));
            Check(Spawn(out var process, program, actions, attributes, [.. arguments, null], [null]));
            return process;
        }
        finally
        {
            _ = DestroyActions(actions);
            _ = DestroyAttributes(attributes);
            _ = Libc.Close(pipe[0]);
            _ = Libc.Close(pipe[1]);
        }

        void Check(int errno)
        {
            if (errno != 0)
                throw new KernelException(asked, errno);
        }
    }

    [LibraryImport("libc", EntryPoint = "pipe2", SetLastError = true)]
    private static partial int Pipe(int* ends, int flags);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    private static partial int InitActions(long* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_adddup2")]
    private static partial int AddDuplicate(long* actions, int descriptor, int inChild);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_destroy")]
    private static partial int DestroyActions(long* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_init")]
    private static partial int InitAttributes(long* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    private static partial int SetFlags(long* attributes, short flags);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_destroy")]
    private static partial int DestroyAttributes(long* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawn", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Spawn(
        out int process, string program, long* actions, long* attributes, [In] string?[] arguments, [In] string?[] environment);
}
