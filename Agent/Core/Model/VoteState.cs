using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>The voting rule that a view agreed on, and the change that a coordinator proposes.</summary>
/// <param name="Since">Orders agreements: the term of the view that agreed, and a count. 0: there was none yet.</param>
/// <param name="PendingTerm">The term of the view in which the change was proposed last; 0: there is none.</param>
public sealed record VoteState(ulong Since, QuorumRule Agreed, ulong PendingTerm = 0, QuorumRule? Pending = null)
{
    public static readonly VoteState None = new(0, QuorumRule.Nobody);

    /// <summary>A voter was unknown here when the rule arrived, and counts as absent.</summary>
    internal bool HasUnknownVoters => Agreed.UnknownVotes > 0 || Pending is { UnknownVotes: > 0 };

    /// <summary>The same state, with the unknown voters filled in from a peer's report.</summary>
    internal VoteState NamedBy(VoteState reported) =>
        this with { Agreed = Named(Agreed, reported), Pending = Pending is null ? null : Named(Pending, reported) };

    private static QuorumRule Named(QuorumRule rule, VoteState reported) =>
        Names(reported.Agreed, rule) ? reported.Agreed : reported.Pending is { } pending && Names(pending, rule) ? pending : rule;

    private static bool Names(QuorumRule reported, QuorumRule rule) =>
        reported.Revision == rule.Revision && reported.UnknownVotes < rule.UnknownVotes;
}

/// <summary>A <see cref="VoteState"/> with names, as stored on disk.</summary>
public sealed record VoteRecord(ulong Since, RuleRecord Agreed, ulong PendingTerm, RuleRecord? Pending)
{
    internal static VoteRecord Of(VoteState state, Roster roster) =>
        new(state.Since, RuleRecord.Of(state.Agreed, roster), state.PendingTerm, state.Pending is { } pending
            ? RuleRecord.Of(pending, roster)
            : null);

    internal VoteState Read(Roster roster) => new(Since, Agreed.Read(roster), PendingTerm, Pending?.Read(roster));
}

/// <summary>A <see cref="QuorumRule"/> with names.</summary>
public sealed record RuleRecord(long Revision, QuorumTraits Traits, IReadOnlyDictionary<string, int> Votes)
{
    internal static RuleRecord Of(QuorumRule rule, Roster roster)
    {
        var votes = new SortedDictionary<string, int>(StringComparer.Ordinal);
        foreach (var node in rule.Nodes)
            votes.Add(roster[node], rule.VotesOf(node));
        if (rule.UnknownVotes > 0)
            votes.Add("", rule.UnknownVotes);
        return new RuleRecord(rule.Revision, rule.Traits, votes);
    }

    internal QuorumRule Read(Roster roster)
    {
        var voters = Votes.Where(vote => vote.Key.Length > 0).Select(vote => (Node: roster.Add(vote.Key), Votes: vote.Value)).ToList();
        return new QuorumRule(Revision, Traits, Votes.GetValueOrDefault("") + voters.Where(v => v.Node < 0).Sum(v => v.Votes),
            voters.FindAll(v => v.Node >= 0));
    }
}
