using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation;

/// <summary>What the members observe of the groups with <c>moveWhenNotServed</c>. The model's observers are right at once.</summary>
public sealed partial class AgentProcess
{
    private static readonly TimeSpan ObserverInterval = TimeSpan.FromSeconds(2);

    private bool _asksObservers;

    private void AskObserversSoon()
    {
        if (_asksObservers || !Topology.Groups.Any(group => group.MoveWhenNotServed == true))
            return;
        _asksObservers = true;
        _cluster.Scheduler.After(ObserverInterval, () => Guarded(AskObservers));
    }

    private void AskObservers()
    {
        var peers = Report().Peers.Where(peer => peer.Up).Select(peer => _cluster[peer.Node].Agent).OfType<AgentProcess>().ToList();
        foreach (var group in Topology.Groups.Where(group => group.MoveWhenNotServed == true))
        {
            var isDeclared = _cluster.Topology.Groups.Any(newest => newest.Name == group.Name);
            if (peers.Count > 0 && isDeclared && _cluster.Owners(group.Name) is [var owner])
                Enqueue(Observe(group.Name, owner, peers));
        }

        _asksObservers = false;
        AskObserversSoon();
    }

    private ServedFacts Observe(string group, string owner, List<AgentProcess> peers)
    {
        var isServed = !_cluster[owner].DropsClients && !_cluster.Troubles.Overloads.GetValueOrDefault(group);
        var backingOff = peers.FindAll(peer => peer.Core.Yields.Any(one => one.Group == group && one.IsBackingOff(peer.Machine.Now)));
        var plans = peers.Append(this).SelectMany(agent => agent.Report().Placement).Where(plan => plan.Group == group);
        var port = new PortTest(group, Machine.Name, Port: 80, Machine.ClosesPort ? TestFailure.Refused : null);
        return new(group)
        {
            OwnPorts = peers.Exists(peer => peer.Machine.Name == owner) ? [port] : [],
            IsServed = isServed,
            Failure = isServed ? null : ServedYield.MarkOf(group, Sentence.Verbatim("no answer")),
            PeerBacksOff = backingOff.Count > 0,
            OwnerIsStuck = backingOff.Exists(peer => peer.Machine.Name == owner) && plans.Any(plan => plan.Target == owner),
        };
    }
}
