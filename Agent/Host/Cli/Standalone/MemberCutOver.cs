using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>Leads a take-over or hand-back in the portal's place. It stores nothing: the nodes show how far an earlier one came.</summary>
internal sealed class MemberCutOver(JoinSecret held, string self, Members local, TimeProvider time, TextWriter output)
{
    private readonly Guid _id = Guid.NewGuid();

    public bool HasWarned { get; private set; }

    public Task CheckAsync(TakeOverTerms terms) => RunAsync(nodes => TakeOver(nodes, terms).CheckAsync());

    public Task TakeOverAsync(TakeOverTerms terms) => RunAsync(nodes => TakeOver(nodes, terms).ResumeAsync(new()));

    public Task HandBackAsync() => RunAsync(nodes => new HandBack(held.Topology, nodes).RunAsync());

    private TakeOver TakeOver(CutOverNodes nodes, TakeOverTerms terms) =>
        new(held.Topology, held.Revision.Number, nodes) { Terms = terms with { Commit = merged => Task.FromResult(Commit(merged)) } };

    /// <summary>No agent runs a group yet, so it needs no plan. The preflight waits until all have the revision.</summary>
    private long Commit(ClusterTopology merged)
    {
        try
        {
            var commit = new MemberCommit(held, local);
            if (commit.Obstacle(merged, without: []) is { } obstacle)
                throw new AgentException(obstacle);
            var next = commit.Sign(merged);
            commit.Commit(next, merged);
            return next.Number;
        }
        catch (AgentException e)
        {
            throw new CutOverException(Sentence.Verbatim(e.Message));
        }
    }

    private async Task RunAsync(Func<CutOverNodes, Task> work)
    {
        if (held.Topology.Paths.All(path => path.Kind != PathKind.Unicast))
            throw new AgentException("Nothing was changed. This command needs a unicast path. Add one with apply.");
        var reached = new List<string>();
        try
        {
            // In one order, so that exactly one of two simultaneous commands gets its turn.
            foreach (var node in held.Topology.Nodes.Select(node => node.Name))
            {
                var answer = Enumerable.Repeat(new AgentCommand(_id, CutOverStep.Verb) { Step = CutOverStep.Inspect }, Members.FirstTries)
                    .Select(inspect => Ask(node, inspect)).FirstOrDefault(result => result is not null)
                    ?? throw new AgentException($"Nothing was changed, because there is no answer from {node}. Check that it has joined, "
                        + $"that its agent runs, and that the firewall admits UDP port {Joining.Ports(held.Topology)}.");
                reached.Add(answer.Ok ? node : throw new AgentException($"Nothing was changed. {node} says: {answer.Error}"));
            }

            await work(new(AskAsync, time, CancellationToken.None)
            {
                Progress = (phase, state) => Print(state == OperationState.Running ? [phase] : []),
                Found = Print,
            });
        }
        catch (CutOverException e)
        {
            throw new AgentException(e.Message, e);
        }
        finally
        {
            await Task.WhenAll(reached.Select(node => AskAsync(node, new(_id, CutOverStep.Verb) { Step = CutOverStep.End })));
        }
    }

    private Task<CommandResult?> AskAsync(string node, AgentCommand command) => Threads.Call(
        "cut-over", () => Ask(node, command with { Id = _id }));

    /// <summary>Other nodes are not asked through the local agent, which restarts just when all must be reached at once.</summary>
    private CommandResult? Ask(string node, AgentCommand command)
    {
        try
        {
            using var relay = node == self ? null : new DirectRelay(held.Revision.ClusterId, held.Keys, held.Topology);
            return (relay?.Members ?? local).Ask(node, command);
        }
        catch (AgentException e)
        {
            return e.ExitCode == ExitCodes.NotRunning ? null : new(Ok: false, e.Message);
        }
    }

    private void Print(IEnumerable<Sentence> lines)
    {
        try
        {
            foreach (var line in lines)
            {
                HasWarned |= line.ToString().StartsWith(TakeOverTerms.WarningPrefix, StringComparison.Ordinal);
                output.WriteLine(line);
            }
        }
        catch (IOException)
        {
            // The terminal is gone. Ending here would leave the nodes without failover.
        }
    }
}
