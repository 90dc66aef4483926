using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>The relay between members, as the planner uses it. The relay has its own time limits.</summary>
/// <param name="runsPrograms">The draft is about to be applied, so the nodes may run its scripts.</param>
internal sealed class MemberChannel(Members members, ClusterStatus status, bool runsPrograms = false) : INodeChannel
{
    public bool Reaches(string node) => status.Nodes.Any(one => one.Name == node && one.Connected);

    public Task<CommandResult?> AskAsync(string node, AgentCommand command, TimeSpan patience, CancellationToken cancellationToken) =>
        Task.FromResult(!Reaches(node) ? null : members.Ask(node,
            command.Draft is { } draft && runsPrograms ? command with { Draft = draft with { RunsPrograms = true } } : command));
}
