using System.Net;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Reach;

/// <summary>The kernel asks again for a neighbour's MAC address about every 30 s, unless it is told that packets get through.</summary>
public static class NeighbourEntry
{
    /// <summary>MSG_CONFIRM, which Socket does not pass on.</summary>
    internal const int ConfirmFlag = 0x800;

    /// <summary>MSG_PROBE: nothing is sent (do_confirm in net/ipv4/udp.c).</summary>
    private const int ProbeFlag = 0x10;

    /// <summary>Confirms the next hop from a UDP socket to a peer. A failure only leaves the kernel to ask.</summary>
    public static unsafe void Confirm(SafeHandle socket, SocketAddress peer)
    {
        fixed (byte* raw = peer.Buffer.Span)
            _ = Libc.SendTo(socket, buffer: null, 0, ConfirmFlag | ProbeFlag, raw, (uint)peer.Size);
    }
}
