using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Processes;

/// <summary>signal(7).</summary>
public enum Signal
{
    /// <summary>SIGTERM: asks to end.</summary>
    Terminate = 15,

    /// <summary>SIGQUIT: asks to end without cleaning up.</summary>
    Quit = 3,

    /// <summary>SIGKILL: cannot be ignored.</summary>
    Kill = 9,

    /// <summary>SIGSTOP: freezes the process, and cannot be ignored.</summary>
    Stop = 19,
}

public static partial class ProcessSignal
{
    private const int BrokenPipe = 13; // SIGPIPE

    /// <summary>
    /// The runtime ignores SIGPIPE, and children would inherit that: a script's pipeline then runs on after its reader has ended.
    /// A handler that does nothing, here getpid(2), is the same for this process, and execve(2) resets it to the default.
    /// </summary>
    public static void KeepBrokenPipeFromChildren() =>
        _ = Handle(BrokenPipe, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));

    /// <summary>To a process; who has ended is no error.</summary>
    public static void Send(int process, Signal signal) => _ = Libc.Kill(process, (int)signal);

    /// <summary>To the leader of a process group (setsid(1)) and all that it started and did not let go.</summary>
    public static void SendToGroup(int leader, Signal signal) => _ = Libc.Kill(-leader, (int)signal);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint Handle(int signal, nint handler);
}
