using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Ping scores as they count. A gateway that goes away is missed by one node a moment before the other; so a change counts only once all
/// scores have been steady (ipfail: delayed giveup; Pacemaker's ping: dampen).
/// </summary>
internal sealed class PingScores(NodeContext node)
{
    /// <summary>Longer than two rounds of the agents' pings.</summary>
    public static readonly TimeSpan Damping = TimeSpan.FromSeconds(3);

    private readonly short[] _heard = new short[Roster.Capacity];
    private readonly short[] _counting = new short[Roster.Capacity];
    private NodeSet _known;

    /// <summary>When what was heard will count, if it stays so.</summary>
    public Instant SteadyAt { get; private set; } = Instant.Never;

    public int Of(int member) => _counting[member];

    public void Look(NodeSet members)
    {
        foreach (var member in members)
        {
            var score = member == node.Self ? node.PingScore : node.Peer(member).Last!.PingScore;
            if (!_known.Contains(member))
                _counting[member] = score;
            else if (score != _heard[member])
                SteadyAt = node.Now + Damping;
            _heard[member] = score;
        }

        _known = members;
        if (SteadyAt > node.Now)
            return;
        SteadyAt = Instant.Never;
        _heard.CopyTo(_counting, 0);
    }
}
