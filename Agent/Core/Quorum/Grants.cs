using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Quorum;

/// <summary>
/// The lease grants that this node has given to one peer. Only the incarnation that got a grant can release it, and only in a later
/// packet: a delayed packet of a dead agent says nothing about its successor's lease.
/// </summary>
/// <param name="Earlier">The end of the grants to other incarnations, and of those inherited in a planned restart.</param>
/// <param name="Latest">The end of the grants to <paramref name="Incarnation"/>.</param>
/// <param name="Sequence">The highest packet of that incarnation that was granted.</param>
internal readonly record struct Grants(Instant Earlier, Instant Latest, ulong Incarnation, ulong Sequence)
{
    public static readonly Grants None = new(Instant.Past, Instant.Past, 0, 0);

    public Instant Until => Instant.Max(Earlier, Latest);

    public Grants With(Heartbeat packet, Instant until) => packet.Incarnation == Incarnation
        ? this with { Latest = Instant.Max(Latest, until), Sequence = Math.Max(Sequence, packet.Sequence) }
        : new Grants(Until, until, packet.Incarnation, packet.Sequence);

    /// <summary>What remains once this packet of the peer has arrived.</summary>
    public Grants After(Heartbeat packet) =>
        packet.LeaseReleased && packet.Incarnation == Incarnation && packet.Sequence > Sequence ?
            this with { Latest = Instant.Past } : this;
}
