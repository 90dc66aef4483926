using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>
/// A link cut for practice: heartbeats of these nodes are dropped as they arrive, so that neither end finds the other alive. It is over at its moment,
/// whoever is there to end it, and with the agent.
/// </summary>
public sealed record Drill(IReadOnlyList<string> Peers, Instant Until)
{
    /// <summary>Ten minutes: a drill is watched by the person who began it.</summary>
    public const int LongestSeconds = 600;

    public static readonly Drill None = new([], Instant.Past);

    public bool Drops(string peer, Instant now) => now < Until && Peers.Contains(peer, StringComparer.Ordinal);
}
