using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Server.Tests.Operations;

/// <summary>Connected agents that follow the steps of a cut-over. keepalived runs all groups on the first node.</summary>
internal sealed class CutOverHosts(ClusterTopology topology) : IAsyncDisposable
{
    private readonly List<TestAgent> _agents = [];
    private readonly Dictionary<string, CutOverReport> _reports = new(StringComparer.Ordinal);

    /// <value>While this is true of a step, the agents answer that it is still under way.</value>
    public Func<string?, bool> Stalls { get; set; } = static _ => false;

    public TaskCompletionSource Stalled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public List<AgentCommand> Commands { get; } = [];

    public string Cluster => topology.Name;

    public static async Task<CutOverHosts> StartAsync(PortalFixture portal, bool takenOver = false)
    {
        var topology = Samples.Topology(Samples.Name());
        await portal.CreateAsync(topology);
        var hosts = new CutOverHosts(topology);
        foreach (var node in topology.Nodes.Select(n => n.Name))
        {
            hosts._reports[node] = new CutOverReport
            {
                Observing = !takenOver,
                Retired = takenOver ? ["keepalived"] : [],
                Groups = node == topology.Nodes[0].Name ? [.. topology.Groups.Select(g => g.Name)] : [],
            };
            var agent = await TestAgent.ConnectAsync(portal, topology.Name, node);
            hosts._agents.Add(agent);
            agent.Hub.On(nameof(IAgentClient.Execute), (AgentCommand command) => Task.FromResult(hosts.Answer(node, command)));
            await agent.HelloAsync();
            await agent.ReportAsync(TestAgent.Report(node, 1));
        }

        return hosts;
    }

    public bool All(Func<CutOverReport, bool> condition)
    {
        lock (_reports)
            return _reports.Values.All(condition);
    }

    public void StopGroups()
    {
        var owner = topology.Nodes[0].Name;
        lock (_reports)
            _reports[owner] = _reports[owner] with { Groups = [] };
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var agent in _agents)
            await agent.DisposeAsync();
    }

    private CommandResult Answer(string node, AgentCommand command)
    {
        lock (_reports)
        {
            Commands.Add(command);
            if (Stalls(command.Step))
            {
                Stalled.TrySetResult();
                return new CommandResult(Ok: true) { CutOver = new CutOverAnswer(null) };
            }

            var report = _reports[node] = command.Step switch
            {
                CutOverStep.Prepare => _reports[node] with { Retired = ["keepalived"] },
                CutOverStep.Adopt => _reports[node] with { Observing = false },
                CutOverStep.Release => _reports[node] with { Observing = true },
                CutOverStep.Resume => _reports[node] with { Retired = [] },
                _ => _reports[node],
            };
            return new CommandResult(Ok: true) { CutOver = new CutOverAnswer(report) { Revision = 1, Peers = [.. _reports.Keys] } };
        }
    }
}
