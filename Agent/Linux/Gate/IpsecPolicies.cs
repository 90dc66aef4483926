using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// Tells whether the host uses IPsec. A policy puts a packet into its tunnel before any tc program runs, so only nftables sees that the
/// packet came from a VIP.
/// </summary>
internal sealed class IpsecPolicies : IDisposable
{
    private const ushort GetPolicyInfo = 37; // linux/xfrm.h XFRM_MSG_GETSPDINFO
    private const ushort CountsAttribute = 1; // XFRMA_SPD_INFO

    private readonly NetlinkClient? _xfrm;

    public IpsecPolicies()
    {
        try
        {
            _xfrm = new NetlinkClient(NetlinkConstants.Xfrm, capacity: 64);
        }
        catch (KernelException)
        {
            // The module xfrm_user is missing or forbidden. Policies can still be set through PF_KEY, so they count as unknown.
        }
    }

    /// <summary>The policies of sockets count too, so an IKE daemon is noticed before its first tunnel.</summary>
    public bool MayExist()
    {
        if (_xfrm is null)
            return true;
        try
        {
            var answers = _xfrm.Collect(WriteQuestion, ReadCounts, "count IPsec policies");
            return answers is not [{ AreZero: true }];
        }
        catch (KernelException)
        {
            return true;
        }
    }

    public void Dispose() => _xfrm?.Dispose();

    private static void WriteQuestion(NetlinkRequest request, uint sequence)
    {
        const uint allFlags = uint.MaxValue;
        var writer = request.Writer();
        using (writer.Message(GetPolicyInfo, NetlinkConstants.Request, sequence))
            writer.Header(allFlags);
    }

    private static PolicyCounts? ReadCounts(NetlinkMessage message)
    {
        foreach (var attribute in message.Attributes(sizeof(uint)))
        {
            if (attribute.Type == CountsAttribute)
                return new PolicyCounts(AreZero: !attribute.Value.ContainsAnyExcept((byte)0));
        }

        return null;
    }

    private sealed record PolicyCounts(bool AreZero);
}
