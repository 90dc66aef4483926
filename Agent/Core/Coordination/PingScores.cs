using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Damps the members' ping scores. One node notices a failed gateway before the others, so a change counts only once all scores have been
/// steady (ipfail: delayed giveup; Pacemaker's ping: dampen).
/// </summary>
internal sealed class PingScores(StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers)
{
    /// <summary>Longer than two rounds of the agents' pings.</summary>
    public static readonly TimeSpan Damping = TimeSpan.FromSeconds(3);

    private readonly short[] _reported = new short[Roster.Capacity];
    private readonly short[] _effective = new short[Roster.Capacity];
    private NodeSet _known;

    /// <summary>When the reported scores take effect, unless they change again.</summary>
    public Instant SteadyAt { get; private set; } = Instant.Never;

    public int Of(int member) => _effective[member];

    /// <param name="returning">Owners that a pause has cut off. A regained score counts at once, or their groups would move.</param>
    public void Update(NodeSet members, NodeSet returning)
    {
        foreach (var member in members)
        {
            var score = member == cluster.Self ? self.PingScore : peers[member].Last!.PingScore;
            if (!_known.Contains(member) || (returning.Contains(member) && score > _effective[member]))
                _effective[member] = score;
            else if (score != _reported[member])
                SteadyAt = step.Now + Damping;
            _reported[member] = score;
        }

        _known = members;
        if (SteadyAt > step.Now)
            return;
        SteadyAt = Instant.Never;
        _reported.CopyTo(_effective, 0);
    }
}
