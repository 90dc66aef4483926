using System.Net;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>What the latest clients of one VIP got from one real server.</summary>
/// <param name="Completes">True: they complete their handshakes. False: several in a row have hung.</param>
internal readonly record struct ServerTraffic(IPAddress Vip, IPEndPoint Server, bool Completes)
{
    /// <value>One of them has completed its handshake within the last minute, even if later ones have hung.</value>
    public bool HasJustCompleted { get; init; } = Completes;
}
