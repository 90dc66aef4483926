using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The voters that the cluster has really agreed on, whatever its nodes still remember.</summary>
internal sealed class VoterHistory(Cluster cluster)
{
    private readonly Dictionary<Machine, (VoteState Votes, View Accepted)> _seen = [];
    private readonly HashSet<Machine> _forgetful = [];
    private RuleRecord? _agreed;

    /// <value>
    /// Since the nodes last agreed, some that did not know the agreed voters have been a quorum, because one of them had lost its state.
    /// No protocol can tell that from a first start or a manual recovery.
    /// </value>
    public bool HadSecondQuorum { get; private set; }

    public bool Votes(Machine machine) => _agreed?.Votes.ContainsKey(machine.Name) ?? true;

    public void Forgot(Machine machine) => _forgetful.Add(machine);

    /// <summary>An operator has switched the lost voters off, as the manual says. From here on, every check applies again.</summary>
    public void Recovered()
    {
        _forgetful.Clear();
        HadSecondQuorum = false;
    }

    /// <summary>The faults are over, and the cluster has had time to settle.</summary>
    public void Settled()
    {
        if (cluster.Machines.All(machine => machine.StoredVotes is { Since: > 0, Pending: null } && Knows(machine)))
            Recovered();
    }

    public void Sent(AgentProcess process, Heartbeat packet)
    {
        if (_seen.TryGetValue(process.Machine, out var seen) && seen == (packet.Votes, packet.Accepted))
            return;
        _seen[process.Machine] = (packet.Votes, packet.Accepted);
        if (process.Machine.StoredVotes is { Agreed: var agreed } votes
            && (_agreed is null ? votes.PendingTerm > 0 : votes.Since > 0 && agreed.Revision > _agreed.Revision))
            _agreed = agreed;
        if (_forgetful.Count == 0 || Knows(process.Machine))
            return;
        var roster = process.Core.Roster;
        var unaware = roster.Names(packet.Accepted.Members).Select(name => cluster[name]).Where(member => !Knows(member)).ToList();
        var nodes = unaware.Aggregate(NodeSet.None, (set, member) => set.With(roster.IndexOf(member.Name)));
        HadSecondQuorum |= unaware.Exists(_forgetful.Contains) && process.Core.QuorumRules.All(rule => Expectation.Quorate(rule, nodes));
    }

    private bool Knows(Machine machine) =>
        _agreed is null || IsAgreed(machine.StoredVotes?.Agreed) || IsAgreed(machine.StoredVotes?.Pending);

    private bool IsAgreed(RuleRecord? rule) => rule is not null
        && (rule.Revision == _agreed!.Revision || (rule.Traits == _agreed.Traits && rule.Votes.SequenceEqual(_agreed.Votes)));
}
