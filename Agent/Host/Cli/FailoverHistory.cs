using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Operations.History;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The last failovers, as the members that answer know them.</summary>
/// <param name="Moves">Newest first.</param>
/// <param name="Missing">The nodes whose facts it lacks.</param>
internal sealed record FailoverHistory(IReadOnlyList<FailoverStory> Moves, IReadOnlyList<string> Missing)
{
    public static FailoverHistory Read(string state, ClusterStatus status)
    {
        var answers = Members.ThroughAgent(state).Facts([.. status.Nodes.Where(node => node.Connected).Select(node => node.Name)]);
        var events = MemberFailovers.EventsOf(status.Cluster.Name, answers);
        var missing = status.Topology.Nodes.Select(node => node.Name).Where(node => !answers.ContainsKey(node));
        return new(MemberFailovers.Of(events, status.Topology), [.. missing]);
    }
}
