using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>The groups that will go on waiting, because a change removes an unresponsive node that may still run their services.</summary>
/// <remarks>It also warns of a removed node that could start groups by itself later.</remarks>
internal sealed class RemovalReview
{
    private readonly ClusterStatus _status;
    private readonly ClusterView _view;
    private readonly List<(string Node, string Group)> _waiting;
    private readonly List<string> _mayReturn;

    public RemovalReview(ClusterStatus status, ClusterTopology before, ClusterTopology after, DateTimeOffset now)
    {
        _status = status;
        _view = ClusterView.Of(status, now);
        var runsAlone = before.Quorum is { Policy: QuorumPolicy.TwoNode or QuorumPolicy.Ping } or { NoQuorum: NoQuorumPolicy.Ignore };
        _mayReturn =
        [
            .. status.Nodes.Where(node => runsAlone && !(node.Connected && _view.IsReporting(node.Name)))
                .Select(node => node.Name).Except(after.Nodes.Select(kept => kept.Name), StringComparer.Ordinal),
        ];
        _waiting =
        [
            .. from node in status.Nodes
               where after.Nodes.All(kept => kept.Name != node.Name) && !_view.IsReporting(node.Name)
               from declared in before.Groups
               where SideEffects.NeedsProof(before, after.Groups.FirstOrDefault(g => g.Name == declared.Name) ?? declared)
                   && MayRun(node, declared.Name)
               select (node.Name, declared.Name),
        ];
    }

    /// <summary>Without the last reports of those nodes, which will carry out nothing.</summary>
    public ClusterStatus Status => _status with
    {
        Nodes = [.. _status.Nodes.Select(node => _waiting.Exists(w => w.Node == node.Name) ? node with { Connected = false } : node)],
    };

    public IEnumerable<ValidationProblem> Warnings => MayRunNow.Concat(_mayReturn.Select(node =>
        ValidationProblem.Of("/nodes", "removed-node-may-return",
            $"{node} does not get this change now, and its own vote is a quorum. If it boots where neither the portal nor a former peer "
            + $"can tell it of its removal, it starts every group. Uninstall its agent before you connect it again.", "warning")));

    private IEnumerable<ValidationProblem> MayRunNow => _waiting.GroupBy(w => w.Node, w => w.Group, StringComparer.Ordinal).Select(groups =>
        ValidationProblem.Of("/nodes", "removed-node-may-run",
            $"{groups.Key} does not report and may still run {string.Join(", ", groups)}. Removing it stops nothing there, so the cluster "
            + $"keeps waiting. Power it off, then run confirm-fenced {groups.Key}.", "warning"));

    /// <summary>A prediction starts from idle nodes, so it cannot see that wait.</summary>
    public IReadOnlyList<PredictedGroup> Correct(IReadOnlyList<PredictedGroup> predicted) =>
    [
        .. predicted.Select(group =>
            _waiting.Exists(w => w.Group == group.Group) ? group with { Before = null, After = null, GapMs = null } : group),
    ];

    private bool MayRun(NodeStatus node, string group)
    {
        if (_view.OwnerOf(group) is not null)
            return false;
        return node.Report is { } last
            ? last.Groups.Any(g => g.Group == group && !g.State.IsIdle())
            : _view.Group(group)?.Plan is { WaitingFor: WaitReasons.Fencing or WaitReasons.Watchdog or WaitReasons.Maintenance } plan
                && plan.WaitingOn == node.Name;
    }
}
