using ClusterPortal.Agent.Core;
using ClusterPortal.Agent.Core.Membership;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// The steps of the argument in docs/protocol.md, checked in the moment in which one agent decides. Two owners need a broken rule and bad luck; this needs
/// the broken rule alone.
/// </summary>
internal sealed class DecisionChecker(AgentProcess process)
{
    private ViewId _accepted = ViewId.None;

    /// <summary>After each step, with what it wants done.</summary>
    public void Stepped(List<Effect> effects)
    {
        var view = process.Core.AcceptedView;
        if (view.Id != _accepted && !Expectation.Quorate(process.Core, view.Members))
            throw new InvariantException($"{process.Machine.Name} accepts the view {process.Core.Roster.Show(view.Members)}, which has no quorum (invariant 6)");
        _accepted = view.Id;
        foreach (var effect in effects)
        {
            if (effect is StartGroup start)
                Starts(start);
        }
    }

    private void Starts(StartGroup start)
    {
        if (start.LeaseEnd <= process.Machine.Now)
            throw new InvariantException($"{process.Machine.Name} starts {start.Group} without the right to run (invariant 2)");
        if (!RestsOnPromises(process) || start.Resources.Any(resource => resource.OnEveryMember))
            return;
        var members = process.Core.Roster.Names(process.Core.AcceptedView.Members);
        foreach (var other in process.Cluster.Machines)
        {
            if (!members.Contains(other.Name) && other.Agent is { } agent && RestsOnPromises(agent) && agent.Core.LeaseEnd + other.Kernel.Lateness > other.Now)
                throw new InvariantException($"{process.Machine.Name} starts {start.Group} while {other.Name}, outside its view, has the right to run (invariant 2)");
        }
    }

    private static bool RestsOnPromises(AgentProcess agent) => agent.Core.QuorumRules.All(rule => rule.Traits == QuorumTraits.None);
}
