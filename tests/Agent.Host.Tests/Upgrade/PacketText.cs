using ClusterPortal.Agent.Core.Model;
using Packet = ClusterPortal.Agent.Core.Model.Heartbeat;

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

/// <summary>Every field of a released heartbeat as text. record.py compiles this file against the release to get its reading.</summary>
public static class PacketText
{
    /// <summary>The nodes of the recorded cluster.</summary>
    public static Roster Nodes()
    {
        var roster = new Roster();
        foreach (var name in (string[])["a", "b", "c"])
            roster.Add(name);
        return roster;
    }

    /// <summary>Words of the form name=value. Nodes are written as their index in <see cref="Nodes"/>, durations in ticks.</summary>
    public static string Of(Packet p)
    {
        string[] words =
        [
            Word("sender", p.Sender, p.Incarnation, p.Sequence, p.Boot),
            Word("revision", p.Revision, p.RevisionHash),
            Word("lease", p.Lease.Ticks),
            Word("longest-promise", p.LongestGrant.Ticks),
            Word("watchdog", p.Watchdog.Ticks),
            Word("term", p.HighestTerm),
            Word("accepted", Text(p.Accepted)),
            Word("proposed", Text(p.Proposed), p.Proposed == p.Accepted),
            Word("up", Text(p.Up), Text(p.Partition)),
            Word("polls", Text(p.Polls)),
            Word("standby", p.Standby),
            Word("fence-me", p.FenceMe),
            Word("farewell", p.ShutDown),
            Word("ping", p.ReachesPing, p.PingScore),
            Word("votes", p.Votes.Since, Text(p.Votes.Agreed)),
            Word("pending-votes", p.Votes.PendingTerm, Text(p.Votes.Pending), p.VotesClosed),
            .. p.Echoes.Select(e => Word("echo", e.Peer, e.Incarnation, e.Sequence, e.Granted, e.Held.Ticks, e.Paths)),
            .. p.OpenGrants.Select(e => Word("promise", e.Node, e.Remaining.Ticks)),
            .. p.Groups.Select(g => Word("group", g.Group, g.State, g.ObeyedTerm, g.ObeyedNumber, g.FailCount, g.Hash)),
            .. p.Groups.Where(g => g.Eligibility != default)
                .Select(g => Word("conditions", g.Group, (int)g.Eligibility.State, g.Eligibility.Weight, g.Eligibility.Cause)),
            .. p.Orders.Select(o => Word("order", o.Group, o.Number, o.Target, o.Hash)),
            .. p.Moves.Select(m => Word("move", m.Group, m.Number, m.Target)),
            .. p.Fenced.Select(f => Word("fenced", f.Node, f.Incarnation, f.Off, f.Since.Ticks)),
            .. p.LeaseReleased || p.AcceptsRelease ? [Word("release", p.LeaseReleased, p.AcceptsRelease)] : (string[])[],
            .. p.Groups.Where(g => g.Probe != default).Select(g => Word("probe", g.Group, g.Probe.State, g.Probe.Round, g.Probe.Copies)),
            .. p.Groups.Where(g => g.Restarting).Select(g => Word("restarting", g.Group)),
            .. p.Replicas.Select(r => Word("replica", Text(r.Record), r.Stored)),
            .. p.Replicas.Select(r => r.Record.Data).OfType<ReplicaData>()
                .Select(d => Word("replica-data", string.Join('+', d.Generations), d.Since, d.Lost, d.Provisional)),
            .. p.Watchdogs.Select(w => Word("absent-watchdog", w.Node, w.Timeout.Ticks)),
            .. p.Groups.Where(g => g.StagesOn is not null).Select(g => Word("staging", g.Group, g.StagesOn.GetValueOrDefault())),
            .. p.Groups.Where(g => g.Proven != 0 || g.ResumesUnedited).Select(g => Word("edit", g.Group, g.Proven, g.ResumesUnedited)),
            .. p.Attributes is { } attributes ? Words(attributes) : [],
        ];
        return string.Join(' ', words);
    }

    private static string[] Words(AttributeEntry a) =>
    [
        Word("attributes", a.Record.Term, a.Record.Number, a.Stored, a.Settled),
        .. a.Record.Table?.Members.Select(m => Word("table-member", m.Node, m.Boot, m.Since, m.Incarnation, m.Applied, m.Refused)) ?? [],
        .. a.Record.Table?.Values.Select(v => Word("attribute", Text(v))) ?? [],
        .. a.Write is { Change: { } change } ? [Word("write", a.Write.Id, Text(change))] : (string[])[],
    ];

    private static string Word(string name, params object[] values) => name + "=" + Join(values);

    private static string Join(params object[] values) =>
        string.Join(',', values.Select(v => Convert.ToString(v, System.Globalization.CultureInfo.InvariantCulture)));

    private static string Text(NodeSet set) => $"[{string.Concat(Nodes().Names(set))}]";

    private static string Text(View view) => Join(view.Id.Term, view.Id.Proposer, view.Id.ProposerIncarnation, Text(view.Members));

    private static string Text(ReplicaRecord r) => Join(r.Disk, r.Term, r.Number, r.Writer, string.Join('+', r.Current));

    private static string Text(AttributeValue v) => Join((int)v.Key.Scope, v.Key.Node, v.Key.Name, v.Value ?? "none", v.IsPrivate);

    private static string Text(QuorumRule? rule) => rule is null
        ? "none"
        : Join(rule.Revision, (int)rule.Traits, rule.UnknownVotes, rule.VotesOf(0), rule.VotesOf(1), rule.VotesOf(2));
}
