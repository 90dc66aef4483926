using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>A virtual node's conditions: as reported, except that a copy has its promotion score only while it runs.</summary>
internal sealed class VirtualConditions(ClusterTopology topology)
{
    private readonly HashSet<string> _running = new(StringComparer.Ordinal);
    private ConditionsChanged _reported = new(new Dictionary<string, Eligibility>(StringComparer.Ordinal));
    private ILookup<string, string> _roles = RolesOf(topology);

    /// <summary>The input that the core gets in its place.</summary>
    public NodeInput Take(NodeInput input)
    {
        switch (input)
        {
            case ConditionsChanged reported:
                _reported = reported;
                return Current();
            case RevisionStored revision:
                _roles = RolesOf(revision.Topology);
                return new InputBatch([Current(), revision]);
            default:
                return input;
        }
    }

    /// <returns>The conditions to take again; null: they do not depend on this resource.</returns>
    public ConditionsChanged? Set(Resource resource, bool runs) =>
        (runs ? _running.Add(resource.Name) : _running.Remove(resource.Name)) && _roles.Contains(resource.Name) ? _reported : null;

    /// <summary>By promotable resource: the groups that hold its primary role.</summary>
    private static ILookup<string, string> RolesOf(ClusterTopology topology) => topology.Groups
        .SelectMany(group => group.Resources.OfType<PrimaryResource>(), (group, primary) => (primary.Of, group.Name))
        .ToLookup(role => role.Of, role => role.Name, StringComparer.Ordinal);

    private ConditionsChanged Current()
    {
        var groups = new Dictionary<string, Eligibility>(_reported.Groups, StringComparer.Ordinal);
        var lapsed = _roles.Where(copy => !_running.Contains(copy.Key)).SelectMany(roles => roles);
        foreach (var group in lapsed.Where(group => !groups.GetValueOrDefault(group).RulesOut))
            groups[group] = new(EligibilityState.Unready);
        return new(groups);
    }
}
