using System.Net;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>The steps of an nftables transaction: netlink messages in the agent, and a model of the sets in the simulator.</summary>
internal interface INftSets
{
    void Begin();

    /// <summary>New tables that list the open VIPs, without a lease or its copy.</summary>
    void ReplaceTables();

    void AddOpen(List<IPAddress> addresses);

    void DeleteOpen(List<IPAddress> addresses);

    void FlushOpen();

    void AddLease(TimeSpan timeout);

    /// <summary>Unlike a flush, it fails the transaction if the timeout has run out.</summary>
    void DeleteLease();

    void FlushLease();

    void AddAllOpen(TimeSpan timeout);

    void FlushAllOpen();
}
