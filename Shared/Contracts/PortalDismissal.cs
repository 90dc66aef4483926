using System.Globalization;
using System.Text;

namespace ClusterPortal.Shared.Contracts;

/// <summary>What the portal signs for an agent that it has revoked. The agent's nonce makes a recorded answer useless.</summary>
public static class PortalDismissal
{
    /// <param name="removedIn">A later revision than the agent's that no longer names its node; 0: the node is only revoked.</param>
    public static byte[] Statement(Guid clusterId, Guid agentId, Guid nonce, long removedIn) => Encoding.UTF8.GetBytes(
        string.Create(CultureInfo.InvariantCulture, $"clusterportal dismissal 1\n{clusterId:D}\n{agentId:D}\n{nonce:D}\n{removedIn}\n"));
}
