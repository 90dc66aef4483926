using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// Finds other programs on an interface's tcx hooks (Linux 6.6). They run before every tc filter, and can let a packet skip it.
/// The kernel sends no notification of them.
/// </summary>
internal static class TcxPrograms
{
    // linux/bpf.h: BPF_PROG_QUERY, BPF_TCX_INGRESS, BPF_TCX_EGRESS
    private const int Query = 16;
    private const uint Ingress = 46;
    private const uint Egress = 47;

    /// <summary>Also true if the kernel refuses to tell.</summary>
    public static bool MayBeOn(int link) => MayBeOn(link, Ingress) || MayBeOn(link, Egress);

    private static bool MayBeOn(int link, uint hook)
    {
        const int countWord = 3;
        Span<ulong> query = [BpfCall.Pair((uint)link, hook), 0, 0, 0, 0, 0, 0, 0]; // the kernel also writes into the last word
        if (BpfCall.Run(Query, query) >= 0)
            return query[countWord] != 0;
        return Errno.Last is not (Errno.Invalid or Errno.NoDevice); // a kernel without tcx, or an interface that has just gone
    }
}
