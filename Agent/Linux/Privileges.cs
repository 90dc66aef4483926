using ClusterPortal.Agent.Linux.Announce;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Route;

namespace ClusterPortal.Agent.Linux;

/// <summary>What the kernel lets this process do in its network namespace.</summary>
/// <param name="MayAddAddresses">That takes CAP_NET_ADMIN.</param>
/// <param name="MayAnnounce">That takes CAP_NET_RAW.</param>
public sealed record Privileges(bool MayAddAddresses, bool MayAnnounce)
{
    public static Privileges All { get; } = new(MayAddAddresses: true, MayAnnounce: true);

    /// <summary>It asks the kernel, because root in a user namespace has all capabilities, but none for the host's network.</summary>
    internal static Privileges Probe(NetlinkClient route) => new(
        !IsDenied(() => DeleteNoLink(route)),
        !IsDenied(() => new PacketSocket("open a packet socket").Dispose()));

    /// <summary>No link has the index 0, and the kernel checks the capability first.</summary>
    private static void DeleteNoLink(NetlinkClient route)
    {
        const string asked = "test the right to change addresses";
        route.Request((request, sequence) => LinkMessage.WriteDelete(request, sequence, 0), asked).OrThrow(asked);
    }

    private static bool IsDenied(Action attempt)
    {
        try
        {
            attempt();
            return false;
        }
        catch (KernelException e)
        {
            return e.Errno is Errno.NotPermitted or Errno.AccessDenied;
        }
    }
}
