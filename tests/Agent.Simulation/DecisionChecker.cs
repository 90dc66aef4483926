using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// The steps of the argument in docs/dev/protocol.md, checked in the moment in which one agent decides. Two owners need a broken rule and bad luck; this needs
/// the broken rule alone.
/// </summary>
internal sealed class DecisionChecker(AgentProcess process)
{
    private readonly Dictionary<string, (string Group, NodeSet Members)> _startedIn = new(StringComparer.Ordinal);

    /// <summary>By held group: the last term that this node had accepted before the hold.</summary>
    private readonly Dictionary<string, ulong> _heldIn = new(StringComparer.Ordinal);

    private View _accepted = View.None;
    private Heartbeat _sent = new();

    /// <summary>Nobody promised that: a node that was removed while one vote was enough comes back with it, until it hears better.</summary>
    private Instant _byOwnVoteUntil = Instant.Past;

    /// <summary>A lease that ended before this was released, so no address outlasts it.</summary>
    private Instant _releasedAt = Instant.Past;

    /// <summary>After each step, with what it wants done.</summary>
    public void Stepped(List<Effect> effects)
    {
        if (effects.FindLast(effect => effect is SendHeartbeat) is SendHeartbeat sent)
            process.Cluster.Voters.Sent(process, sent.Packet);
        foreach (var effect in effects)
        {
            if (effect is ChangeGroup { Change: GroupChange.Acquire start, Group: var group })
                Starts(group, start, effects.Exists(e => e is MigrateGroup { Step: MigrationStep.Resume } resume && resume.Group == group));
            else if (effect is ChangeGroup changed)
                ForgetStart(changed.Group);
            else if (effect is HoldGroup held)
                _heldIn[held.Group] = _accepted.Id.Term;
            if (effect is not SendHeartbeat { Packet: var packet })
                continue;
            if (packet.Accepted != _accepted)
                Accepts(packet);
            if (packet.Groups != _sent.Groups)
                Reports(packet);
            if (packet.Orders != _sent.Orders && (packet.Accepted, packet.Revision) == (_sent.Accepted, _sent.Revision))
                Orders(packet);
            if (packet.Votes is { Agreed.Exclusive: false, Pending: null })
                _byOwnVoteUntil = process.Machine.Now + packet.Lease + LeaseMath.TimerAllowance; // a packet may leave that out
            if (packet.LeaseReleased)
                _releasedAt = process.Machine.Now;
            _sent = packet;
        }

        _accepted = process.Core.AcceptedView;
    }

    private void Accepts(Heartbeat packet)
    {
        if (packet.Accepted.Id.IsNone && process.Core.Withdrawn)
            return;
        var (members, votes) = (packet.Accepted.Members, packet.Votes);
        if (!Expectation.Quorate(votes.Agreed, members) || !Expectation.Quorate(votes.Pending ?? votes.Agreed, members))
            throw Broken($"accepts the view {process.Core.Roster.Show(members)}, which has no quorum", 6);
        if (votes is { Since: 0, Agreed.Exclusive: true } && 2 * (members & votes.Agreed.Nodes).Count <= votes.Agreed.Nodes.Count)
            throw Broken("remembers no agreement, and accepts a view of a minority by heads", 6);
        if (votes.Agreed.Traits.HasFlag(QuorumTraits.PingDecides) && members.Count == 1 && !packet.ReachesPing)
            throw Broken("makes a view of its own without reaching the gateway", 6);
        if (members != packet.Partition)
            throw Broken("accepts a view that is not the partition that it sees", 6);
        if (!packet.OpenGrants.IsEmpty && packet.Echoes.Any(echo => echo.Granted && !_accepted.Members.Contains(echo.Peer)))
            throw Broken("supports a new member while a promise to a node outside is open", 2);
    }

    private void Reports(Heartbeat packet)
    {
        foreach (var word in packet.Groups)
        {
            if (Idle(word) && process.StateOf(word.Group) == GroupState.Stopping)
                throw Broken($"says that {word.Group} is stopped, which it is not", 1);
            if (!Idle(word) && word.ObeyedTerm > 0 && _sent.Groups.Any(was => Idle(was)
                && (was.Group, was.ObeyedTerm, was.ObeyedNumber) == (word.Group, word.ObeyedTerm, word.ObeyedNumber)) && !IsClone(word.Group))
                throw Broken($"starts {word.Group} without a new order", 4);
        }
    }

    /// <summary>A clone starts without orders. It still names the last one from before it became a clone.</summary>
    private bool IsClone(string group) =>
        process.Topology.Groups.Any(declared => declared.Name == group && declared.OnEveryMember);

    private void Orders(Heartbeat packet)
    {
        foreach (var order in packet.Orders)
        {
            if (order.Hash != 0 && _sent.Orders.Any(was => was.Group == order.Group && was.Hash != 0 && was.Target != order.Target && Math.Min(was.Target, order.Target) >= 0))
                throw Broken($"orders {order.Group} to a second node without taking the first order back", 1);
        }
    }

    /// <summary>The node was not in the view in which the start of the resource was decided.</summary>
    public bool WasOutside(string node, Resource resource) =>
        !_startedIn.TryGetValue(resource.Identity, out var start) || !process.Core.Roster.Names(start.Members).Contains(node);

    /// <summary>A copy that was started beside another may restart in place until one of them is stopped.</summary>
    private void ForgetStart(string group)
    {
        foreach (var (resource, _) in _startedIn.Where(start => start.Value.Group == group))
            _startedIn.Remove(resource);
    }

    /// <param name="migrated">It is taken from the node that ran it, so the leases of others do not matter.</param>
    private void Starts(string group, GroupChange.Acquire start, bool migrated)
    {
        foreach (var resource in start.Resources.Skip((start as GroupChange.Append)?.Keeps ?? 0))
            _startedIn[resource.Identity] = (group, process.Core.AcceptedView.Members);
        PairChecker.Starts(process, start);
        if (_heldIn.Remove(group, out var term) && start is GroupChange.Resume && process.Core.AcceptedView.Id.Term <= term)
            throw Broken($"resumes {group} in the view in which its lease ended", 4);
        if (start.LeaseEnd <= process.Machine.Now && !ActiveActive.Covers(start.Resources))
            throw Broken($"starts {group} without the right to run", 2);
        if (migrated || start.Resources.Any(resource => resource.OnEveryMember))
            return;
        var members = process.Core.Roster.Names(process.Core.AcceptedView.Members);
        foreach (var other in process.Cluster.Machines)
        {
            if (!members.Contains(other.Name) && other.Agent is { } agent
                && agent.Core.LeaseEnd > agent.Decisions._releasedAt && agent.Core.LeaseEnd + Outlasts(other) > other.Now
                && !process.Cluster.Exemptions.Excuse(Exemption.OwnLease,
                    !RestsOnPromises(process) || !RestsOnPromises(agent) || agent.Core.LeaseEnd <= agent.Decisions._byOwnVoteUntil))
            {
                throw InvariantException.Split(
                    $"{process.Machine.Name} starts {group} while {other.Name}, outside its view, has the right to run (invariant 2)");
            }
        }
    }

    private InvariantException Broken(string what, int invariant) => new($"{process.Machine.Name} {what} (invariant {invariant})");

    /// <summary>With safety fast nobody waits for the lifetime of an address.</summary>
    private TimeSpan Outlasts(Machine other) =>
        other.Topology.Safety == Safety.Fast && !other.Kernel.HasFilter ? process.Cluster.KernelLateness : other.Kernel.Lateness;

    private static bool Idle(GroupEntry word) => word.State is GroupState.Stopped or GroupState.Failed;

    private static bool RestsOnPromises(AgentProcess agent) => agent.Core.QuorumRules.All(rule => rule.Traits == QuorumTraits.None);
}
