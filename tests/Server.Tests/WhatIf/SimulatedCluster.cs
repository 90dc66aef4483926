using System.Globalization;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.WhatIf;

/// <summary>A scenario in the simulator as the portal would see it, and its actions as a question for what-if.</summary>
internal sealed class SimulatedCluster(string scenario)
{
    /// <summary>The simulator knows only a node's ping score: at -1 it reaches none of these, and one more for each point.</summary>
    private static readonly string[] PingGroups = ["gateway", "second", "third"];

    private readonly Player _player = new(scenario);
    private readonly Dictionary<string, int> _pingScores = new(StringComparer.Ordinal);

    public IReadOnlyList<string> Declared => _player.Declared;

    public IReadOnlyList<string> Actions => _player.Actions;

    public Cluster Cluster => _player.Cluster;

    public ClusterTopology Topology =>
        Cluster.Topology with { PingGroups = [.. PingGroups.Select(name => new PingGroup { Name = name })] };

    public IReadOnlyList<NodeReport> Reports => [.. Cluster.Machines.Where(machine => machine.Healthy).Select(Report)];

    public ClusterStatus Status => Pictures.Healthy(Topology, "") with
    {
        Nodes = [.. Reports.Select(report =>
            new NodeStatus { Name = report.Node, Enrolled = true, Connected = true, ReportedAt = Pictures.Now, Report = report })],
    };

    public void Do(string action)
    {
        _player.Do(action);
        if (PingScore(action) is var (node, score))
            _pingScores[node] = score;
    }

    /// <summary>The question with this action added; null: what-if cannot ask that. A revision is passed as the draft.</summary>
    public WhatIfQuestion? With(WhatIfQuestion asked, string action) => action.Replace(",", "", StringComparison.Ordinal).Split(' ') switch
    {
        ["power", "off", .. var nodes] => asked with { NodesLost = [.. asked.NodesLost, .. nodes] },
        ["cut", var from, "from", .. var nodes] => asked with { Cuts = [.. asked.Cuts, .. nodes.Select(to => new LinkCut(from, to))] },
        ["cut", var from, "to", var to, "one", "way"] => asked with { Cuts = [.. asked.Cuts, new LinkCut(from, to, BothWays: false)] },
        ["revise:", ..] => asked,
        _ when PingScore(action) is var (node, score) && score < _pingScores.GetValueOrDefault(node) =>
            asked with { PingsLost = [.. asked.PingsLost, .. PingGroups.Skip(score + 1).Select(group => new PingLoss(node, group))] },
        _ => null,
    };

    private static (string Node, int Score)? PingScore(string action) => action.Split(' ') switch
    {
        [var node, "loses", "the", "gateway"] => (node, -1),
        [var node, "reaches", var score, "ping", "groups"] => (node, int.Parse(score, CultureInfo.InvariantCulture)),
        _ => null,
    };

    private NodeReport Report(Machine machine) => machine.Agent!.Report() with
    {
        Pings = [.. PingGroups.Select((group, i) => new PingReport(group, i <= _pingScores.GetValueOrDefault(machine.Name), null))],
    };
}
