using ClusterPortal.Agent.Core.Coordination;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>The same administrator on a member of a cluster without a portal, which knows only what the members answer now.</summary>
internal sealed partial class ChangeRun
{
    private Outlook _planned = Outlook.Harmless;

    private bool IsOnNode { get; init; }

    /// <summary>Equal requests get equal plans and refusals.</summary>
    private void PlanOnNode(ClusterTopology draft, OperationRequest? action)
    {
        var access = new MemberAccess(_portal.StatusOnNode(), _portal.Topology, nodes: null!); // the review below stands in for them
        var planner = new RequestPlanner(access);
        _planned = (action is not null ? planner.OutlookAsync(action, default)
            : planner.OutlookAsync(draft, _portal.Review(_portal.Topology, draft), default)).Result;
        var onNode = Text(_planned, access.RefusalAsync(draft, default).Result);
        var inPortal = Text(_portal.Plan(draft, action), ChangeGuards.Refusal(_portal.Topology, draft, _portal.Status()));
        Require(onNode == inPortal ? [] : [$"a node plans \"{onNode}\", and the portal \"{inPortal}\""]);

        // Only a portal remembers how long the starts and stops of an absent node took.
        string Text(Outlook outlook, PortalError? refusal) => string.Join(' ', outlook.Impacts.Concat(outlook.Latent)
            .Select(i => _portal.Topology.Nodes.All(node => _cluster[node.Name].Healthy) ? i.Message : $"{i.Subject} {i.Effect} {i.To}")
            .Concat(outlook.Caveats).Append(refusal?.Code));
    }

    /// <summary>
    /// A node would roll the change back exactly if a client stays without a service whose stop was not announced, or if a resource that
    /// it adds to a serving group does not start.
    /// </summary>
    private void Apply(ClusterTopology draft)
    {
        var changes = TopologyDiff.Compute(_portal.Topology, draft);
        var plan = new TopologyPlan([], changes) { Impacts = _planned.Impacts, Caveats = _planned.Caveats };
        if (!IsOnNode || !new ServiceWatch(ClusterView.Of(_portal.StatusOnNode()), plan, _portal.Revisions.Count + 1).IsNeeded)
        {
            _portal.Apply(draft);
            return;
        }

        var before = _portal.Topology;

        // The undo is left out, so that the clients show whether it was needed.
        var result = SimulatedMember.RollOut(_cluster, _portal, draft, plan, until: progress => !progress.IsUndecided);
        Settle();
        var lost = _clients.Where(client => client.Node is null
            && !_planned.Impacts.Any(impact => impact.Effect == ImpactEffect.Stop && client.IsSubjectOf(impact))).ToList();
        lost.AddRange(Unstarted(before));
        _story.Add($"  {result.Phase}");
        var keepsDying = _clients.Exists(client => client.Gaps > 1);
        var isRight = result.Phase switch
        {
            RolloutPhase.Confirmed => lost is [],
            RolloutPhase.Undoing or RolloutPhase.Irreversible => lost.Count > 0 || keepsDying,
            _ => false,
        };
        if (!isRight || result.MissesMember)
            throw new InvariantException($"the result is {result.Phase}, and these are not served: {string.Join(", ", lost)}");
    }

    /// <summary>The new resources that do not run although their group does, and although nothing defers its edit.</summary>
    private IEnumerable<Client> Unstarted(ClusterTopology before)
    {
        var topology = _portal.Topology;
        var serving = _clients.Where(client => client.Node is not null && !topology.Nodes.Any(n => n.Name == client.Node && n.Maintenance))
            .Select(client => client.Group)
            .Except(topology.Groups.Where(g => g.Unmanaged == true).Select(g => g.Name), StringComparer.Ordinal);
        return ClientsOf(topology).ExceptBy(ClientsOf(before).Select(old => old.Key), one => one.Key, StringComparer.Ordinal)
            .Where(client => client is { Node: null, Kind: not ImpactKind.Service })
            .Where(client => serving.Contains(client.Group, StringComparer.Ordinal));
    }
}
