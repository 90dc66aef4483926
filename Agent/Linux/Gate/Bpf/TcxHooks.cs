using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// The interfaces' tcx hooks (Linux 6.6). Their programs need no qdisc, run before every tc filter, and stay when the process that
/// attached them ends. The kernel sends no notification of them, and looks an interface up in the caller's network namespace.
/// </summary>
internal static unsafe class TcxHooks
{
    // linux/bpf.h: enum bpf_cmd, enum bpf_attach_type, the flags of BPF_PROG_ATTACH, and BPF_MPROG_MAX
    private const int AttachProgram = 8;
    private const int DetachProgram = 9;
    private const int OpenById = 13;
    private const int ReadInfo = 15;
    private const int Query = 16;
    private const uint Ingress = 46;
    private const uint Egress = 47;
    private const uint Replace = 1 << 2;
    private const uint Before = 1 << 3;
    private const int MostPrograms = 64;

    /// <summary>
    /// The kernel has the hooks, and this process may read the programs' names, which takes CAP_SYS_ADMIN. Without the names, it
    /// could not tell what a killed agent has left from other programs.
    /// </summary>
    public static bool AreUsable()
    {
        const uint loopback = 1, noProgram = 0;
        Span<ulong> query = [BpfCall.Pair(loopback, Ingress), 0, 0, 0, 0, 0, 0, 0];
        if (BpfCall.Run(Query, query) < 0)
            return false;
        return BpfCall.Run(OpenById, [noProgram]) < 0 && Errno.Last == Errno.NoEntry;
    }

    /// <summary>The IDs of the programs on a hook, in the order in which they run. A kernel without tcx has none.</summary>
    /// <exception cref="KernelException">The kernel refuses to tell.</exception>
    public static uint[] Programs(HostLink link, TrafficHook hook)
    {
        const int countWord = 3;
        var ids = stackalloc uint[MostPrograms];
        Span<ulong> query = [BpfCall.Pair((uint)link.Index, TypeOf(hook)), 0, (ulong)ids, MostPrograms, 0, 0, 0, 0];
        if (BpfCall.Run(Query, query) >= 0)
            return new Span<uint>(ids, (int)query[countWord]).ToArray();
        var errno = Errno.Last;
        var hasNoHook = errno is Errno.Invalid or Errno.NoDevice;
        return hasNoHook ? [] : throw new KernelException($"list the tcx programs of {link.Name}", errno);
    }

    public static uint IdOf(int program) => Read(program).Id;

    /// <summary>Puts the program first, or in the place of an earlier agent's without a gap.</summary>
    public static void Set(HostLink link, TrafficHook hook, int program)
    {
        using var earlier = OpenAgentsProgram(link, hook);
        ReadOnlySpan<ulong> place = earlier is null
            ? [Target(link, program), BpfCall.Pair(TypeOf(hook), Before)]
            : [Target(link, program), BpfCall.Pair(TypeOf(hook), Replace), (ulong)Number(earlier)];
        Errno.OrThrow(BpfCall.Run(AttachProgram, place), $"attach a tcx program to {link.Name}");
    }

    /// <summary>Removes the program of any agent's process, and no other.</summary>
    public static void Remove(HostLink link, TrafficHook hook)
    {
        using var program = OpenAgentsProgram(link, hook);
        if (program is null)
            return;
        var answer = BpfCall.Run(DetachProgram, [Target(link, Number(program)), TypeOf(hook)]);
        Errno.OrThrow(answer, $"detach a tcx program from {link.Name}");
    }

    private static FileDescriptor? OpenAgentsProgram(HostLink link, TrafficHook hook)
    {
        foreach (var id in Programs(link, hook))
        {
            var program = BpfCall.Open(OpenById, [id], $"open a tcx program of {link.Name}");
            if (Read(Number(program)).Name == BpfGate.ProgramName)
                return program;
            program.Dispose();
        }

        return null;
    }

    private static (uint Id, string? Name) Read(int program)
    {
        const int idOffset = 4, nameOffset = 64, length = 80; // struct bpf_prog_info, up to the end of the name
        var info = stackalloc byte[length];
        new Span<byte>(info, length).Clear();
        Span<ulong> question = [BpfCall.Pair((uint)program, length), (ulong)info];
        Errno.OrThrow(BpfCall.Run(ReadInfo, question), "read the name of an eBPF program");
        return (*(uint*)(info + idOffset), Marshal.PtrToStringUTF8((nint)(info + nameOffset)));
    }

    private static ulong Target(HostLink link, int program) => BpfCall.Pair((uint)link.Index, (uint)program);

    private static uint TypeOf(TrafficHook hook) => hook == TrafficHook.Ingress ? Ingress : Egress;

    private static int Number(FileDescriptor descriptor) => (int)descriptor.DangerousGetHandle();
}
