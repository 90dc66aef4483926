using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Server.Tests.Changes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Remedies;

/// <summary>
/// Simulated agents with the portal's view and actions. It understands the sentences of scenarios, command lines, and a few sentences
/// about the portal.
/// </summary>
internal sealed class TroubledCluster
{
    private readonly Player _player;
    private readonly Dictionary<string, NodeStatus> _nodes = new(StringComparer.Ordinal);
    private readonly HashSet<string> _unreachable = new(StringComparer.Ordinal);
    private string? _unrouted;
    private bool _serversAnswer = true;
    private long? _stagedFrom;

    /// <param name="story">Sentences, separated by bars.</param>
    public TroubledCluster(string story)
    {
        _player = new("A title.\n\n" + story.Replace(" | ", "\n", StringComparison.Ordinal));
        foreach (var machine in Cluster.Machines)
            _nodes[machine.Name] = new() { Name = machine.Name, Enrolled = true };
        foreach (var action in _player.Actions)
            Do(action);
    }

    public Cluster Cluster => _player.Cluster;

    public ClusterStatus Status()
    {
        var now = Pictures.Now + Cluster.Elapsed;
        foreach (var machine in Cluster.Machines)
        {
            var node = _nodes[machine.Name];
            _nodes[machine.Name] = machine.Healthy && node.Enrolled && !_unreachable.Contains(node.Name)
                ? node with { Connected = true, ReportedAt = now, Report = ReportOf(machine) with { At = now } }
                : node with { Connected = false };
        }

        return new()
        {
            Version = 1,
            At = now,
            Cluster = new(Guid.Empty, Cluster.Topology.Name, Cluster.Revisions.Count, "", Pictures.Now),
            Topology = Cluster.Topology,
            StagedFrom = _stagedFrom,
            Nodes = [.. Cluster.Topology.Nodes.Select(node => _nodes[node.Name])],
        };
    }

    public void Do(string line)
    {
        switch (line.Split(' '))
        {
            case ["clusterportal", "rollback", var number]:
                Save(Cluster.Revisions[int.Parse(number, CultureInfo.InvariantCulture) - 1]);
                break;
            case ["clusterportal", "create", "node-command", var node, ..]: Enrol(node); break;
            case ["clusterportal", "delete", "agent", var node]: Revoke(node); break;
            case ["clusterportal", .. var words]: Act(RequestOf(words)); break;
            case [var node, "runs", "systemctl", var verb, "clusterportal-agent"]: _player.Do($"{verb} the agent on {node}"); break;
            case [var node, "runs", "clusterportal", "recover"]:
                var lost = Cluster.Machines.Where(machine => machine.Agent is null).Select(machine => machine.Name);
                _player.Do($"recover quorum on {node} without {string.Join(", ", lost)}");
                break;
            case [var node, "loses", "the", "portal"]: _unreachable.Add(node); break;
            case [var node, "reaches", "the", "portal"]: _unreachable.Remove(node); break;
            case ["a", "restore", "forgets", "the", "rollout"]: _stagedFrom = Cluster.Revisions.Count - 1; break;
            case ["save", "a", "change"]: Save(Cluster.Topology with { Description = "changed" }); break;
            case ["roll", "back"]: Save(Cluster.Revisions[^2]); break;
            case ["undeclare", "the", "standby", "of", var node]:
                Save(Cluster.Topology with
                {
                    Nodes = [.. Cluster.Topology.Nodes.Select(n => n.Name == node ? n with { Standby = false } : n)],
                });
                break;
            case ["http", "has", "the", "server", var address]: Balance(address); break;
            case ["http", "is", "removed"]: Save(Cluster.Topology with { VirtualServices = [] }); break;
            case ["the", "server", var does]: _serversAnswer = does == "starts"; break;
            case [var node, "has", var article, "route"]: _unrouted = article == "no" ? node : null; break;
            default: _player.Do(line); break;
        }

        Status(); // the portal keeps each node's last report
    }

    private static OperationRequest RequestOf(string[] words) => words switch
    {
        [OperationKind.Cleanup or OperationKind.Release or OperationKind.Move, var group] => new(words[0], Group: group),
        [OperationKind.ConfirmFenced, var node] => new(words[0], Target: node),
        [OperationKind.Drain or OperationKind.Undrain, var service, var server] => new(words[0], Service: service, RealServer: server),
        [var kind, var node] => new(kind, Node: node),
        _ => throw new FormatException($"\"{string.Join(' ', words)}\" is no action."),
    };

    private NodeReport ReportOf(Machine machine)
    {
        var report = SimulatedTable.AddTo(machine.Agent!.Report(), machine.Topology);
        return _serversAnswer && machine.Name != _unrouted ? report : report with
        {
            Checks = [.. report.Checks.Select(check => check with { State = CheckState.Down })],
            Table = report.Table with { Services = [.. report.Table.Services.Select(row => row with { Destinations = [] })] },
        };
    }

    private void Act(OperationRequest request)
    {
        var answer = new ActionPlanner(request, Status()).Plan();
        Assert.True(answer.Value is { Obstacle: null }, $"The portal refuses {request}: {answer.Error?.Message}{answer.Value?.Obstacle}");
        var plan = answer.Value!;
        if (plan.Change is { } change)
            Save(change(Cluster.Topology));
        foreach (var node in plan.Command is null ? [] : plan.Nodes)
        {
            Assert.True(_nodes[node].Connected, $"{request.Kind} does not reach {node}.");
            Cluster[node].Agent!.Enqueue(plan.Command!.Verb switch
            {
                OperationKind.Online or OperationKind.Standby => new StandbyChanged(plan.Command.Verb == OperationKind.Standby, "operator"),
                OperationKind.Cleanup => new CleanupRequested(plan.Command.Group!),
                OperationKind.Move => new MoveRequested(plan.Command.Group!, plan.Command.Target),
                OperationKind.ConfirmFenced => new NodeFenced(plan.Command.Target!),
                var other => throw new FormatException($"{other} is not simulated."),
            });
        }
    }

    private void Save(ClusterTopology topology)
    {
        _stagedFrom = null;
        var revision = Cluster.AddRevision(topology);
        foreach (var machine in Cluster.Machines.Where(machine => machine.Healthy))
            machine.TakeRevision(revision);
    }

    private void Balance(string server) => Save(Cluster.Topology with
    {
        VirtualServices =
        [
            new() { Name = "http", Group = "web", Address = RemedyCases.Vip, Port = 80, RealServers = [new() { Address = server }] },
        ],
    });

    private void Revoke(string node)
    {
        _nodes[node] = _nodes[node] with { Enrolled = false };
        Cluster[node].Agent?.Enqueue(new PortalRevoked(RemovedIn: 0));
    }

    private void Enrol(string node)
    {
        _nodes[node] = _nodes[node] with { Enrolled = true };
        _player.Do($"power on {node}");
        _player.Do($"the portal welcomes {node}");
    }
}
