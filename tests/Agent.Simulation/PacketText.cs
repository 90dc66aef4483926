using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>A heartbeat as one line for who reads a history packet by packet.</summary>
internal static class PacketText
{
    public static string Of(Heartbeat packet, Roster roster) => string.Join(' ',
        $"#{packet.Sequence} up {roster.Show(packet.Up)} partition {roster.Show(packet.Partition)}",
        $"accepted {packet.Accepted.Id.Term}{roster.Show(packet.Accepted.Members)} proposed {packet.Proposed.Id.Term}{roster.Show(packet.Proposed.Members)}",
        $"votes {Rule(packet.Votes.Agreed, roster)} since {packet.Votes.Since}{(packet.Votes.Pending is { } next ? $" next {Rule(next, roster)} of {packet.Votes.PendingTerm}{(packet.VotesClosed ? " closed" : "")}" : "")}",
        "echoes " + string.Join(' ', packet.Echoes.Select(e => $"{roster[e.Peer]}#{e.Sequence}{(e.Granted ? "+" : "-")}")),
        "promises " + string.Join(' ', packet.OpenGrants.Select(p => $"{roster[p.Node]}:{p.Remaining.TotalMilliseconds:0}")),
        "groups " + string.Join(' ', packet.Groups.Select(g => $"{g.Group}:{g.State}/{g.ObeyedTerm}.{g.ObeyedNumber}")),
        "orders " + string.Join(' ', packet.Orders.Select(o => $"{o.Group}#{o.Number}->{(o.Target < 0 ? "nowhere" : roster[o.Target])}")));

    private static string Rule(QuorumRule rule, Roster roster) =>
        string.Join('+', roster.Names(rule.Nodes).Select(name => $"{name}*{rule.VotesOf(roster.IndexOf(name))}")) + $"/{rule.Needed}";
}
