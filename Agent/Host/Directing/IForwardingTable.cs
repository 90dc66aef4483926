using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>A simulated table that also balances. Only the demo has one.</summary>
public interface IForwardingTable : IIpvs
{
    /// <value>Why some service is not balanced; null: all are. Readable from any thread.</value>
    Sentence? Trouble { get; }
}
