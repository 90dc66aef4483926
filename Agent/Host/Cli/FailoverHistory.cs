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
        var events = from answer in answers
                     from e in answer.Value
                     select new ClusterEvent(e.Order, status.Cluster.Name, answer.Key, e.Order, e.At, e.Kind, e.Severity, e.Data);
        var missing = status.Topology.Nodes.Select(node => node.Name).Where(node => !answers.ContainsKey(node));
        return new(MemberFailovers.Of([.. events], status.Topology), [.. missing]);
    }
}
