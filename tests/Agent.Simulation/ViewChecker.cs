using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>At most one installed view for each term, the same members in it everywhere, terms that never go back, orders from its coordinator alone.</summary>
public sealed class ViewChecker(Cluster cluster)
{
    private readonly Dictionary<(ulong Term, string Proposer, ulong Incarnation), Proposal> _views = [];
    private readonly Dictionary<ulong, (string Text, long Since, bool IsMajority)> _installed = [];
    // By machine, not by name: a clone has a disk of its own, and does not know what the original accepted.
    private readonly Dictionary<Machine, ulong> _accepted = [];
    private readonly Dictionary<ulong, ulong> _highest = [];
    private readonly Dictionary<ulong, View> _checked = [];
    private readonly Dictionary<string, long> _forgotAt = new(StringComparer.Ordinal);

    public ulong HighestTerm { get; private set; }

    /// <value>True time at which it rose.</value>
    public long LastTerm { get; private set; }

    public void Sent(AgentProcess process, Heartbeat packet)
    {
        var machine = process.Machine;
        _highest.TryGetValue(process.Incarnation, out var before);
        if (packet.HighestTerm < before)
            throw new InvariantException($"{machine.Name} knew of term {before} and speaks of {packet.HighestTerm} (invariant 6)");
        _highest[process.Incarnation] = packet.HighestTerm;
        if (packet.HighestTerm > HighestTerm)
            (HighestTerm, LastTerm) = (packet.HighestTerm, cluster.Scheduler.Now);
        if (packet.Orders.Length > 0 && (packet.Accepted.Id.Proposer != packet.Sender || packet.Accepted.Id.ProposerIncarnation != process.Incarnation))
            throw new InvariantException($"{machine.Name} gives orders in a view that is not its own (invariant 6)");
        if (!packet.Accepted.Id.IsNone)
            Accepted(process, packet.Accepted);
        if (packet.Orders.Length > 0 && _views[(packet.Accepted.Id.Term, machine.Name, process.Incarnation)].Accepted.Count < packet.Accepted.Members.Count)
            throw new InvariantException($"{machine.Name} gives orders in a view that not all members have accepted (invariant 6)");
    }

    /// <summary>
    /// A view with this machine may use a term of the time before a second time. <see cref="AttributeChecker"/> judges what it writes.
    /// </summary>
    public void Forgotten(string machine)
    {
        foreach (var known in _accepted.Keys.Where(m => m.Name == machine).ToList())
            _accepted.Remove(known);
        _forgotAt[machine] = cluster.Scheduler.Now;
    }

    private void Accepted(AgentProcess process, View view)
    {
        if (_checked.TryGetValue(process.Incarnation, out var seen) && seen == view)
            return;
        _checked[process.Incarnation] = view;
        var (roster, name) = (process.Core.Roster, process.Machine.Name);
        _accepted.TryGetValue(process.Machine, out var before);
        if (view.Id.Term < before)
            throw new InvariantException($"{name} accepted term {before} and now {view.Id.Term} (invariant 6)");
        _accepted[process.Machine] = view.Id.Term;
        var key = (view.Id.Term, roster[view.Id.Proposer], view.Id.ProposerIncarnation);
        var members = string.Join(", ", roster.Names(view.Members));
        if (!_views.TryGetValue(key, out var known))
            _views[key] = known = new(members, new HashSet<string>(StringComparer.Ordinal), cluster.Scheduler.Now);
        if (known.Members != members)
            throw new InvariantException($"term {view.Id.Term} of {key.Item2} has the members {known.Members} and also {members} (invariant 6)");
        if (known.Accepted.Add(name) && known.Accepted.Count == view.Members.Count)
            Installed(process, view, known, $"{key.Item2}/{view.Id.ProposerIncarnation:x} {members}");
    }

    private void Installed(AgentProcess process, View view, Proposal proposal, string text)
    {
        cluster.Trace.Write("views", $"term {view.Id.Term} of {text} is accepted by all");
        // Where one vote is enough, views need not share a node.
        var isMajority = process.Core.QuorumRules.All(rule => !rule.Traits.HasFlag(QuorumTraits.AnyVote))
            || 2 * view.Members.Count > cluster.Machines.Count;
        if (_installed.TryGetValue(view.Id.Term, out var first) && !cluster.Exemptions.Excuse(Exemption.RepeatedTerm,
            !isMajority || !first.IsMajority || cluster.Voters.HadSecondQuorum
            || proposal.Accepted.Any(member => _forgotAt.GetValueOrDefault(member, -1) >= first.Since)))
            throw new InvariantException($"term {view.Id.Term} is installed as {first.Text} and as {text} (invariant 6)");
        if (isMajority || !first.IsMajority)
            _installed[view.Id.Term] = (text, proposal.Since, isMajority);
    }

    private sealed record Proposal(string Members, HashSet<string> Accepted, long Since);
}
