using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>One node's exclusive resources and their groups, indexed so that one step can check hundreds of groups.</summary>
internal sealed class HeldIdentities(ClusterConfig cluster)
{
    private readonly Dictionary<string, List<string>> _holders = new(StringComparer.Ordinal);

    /// <summary>Resources that the topology no longer has under their name. It may have them under another.</summary>
    private readonly List<(string Group, string Nameless)> _dropped = [];
    private readonly List<string> _unknown = [];

    /// <param name="resources">Null: no known revision describes the group, so it may hold anything.</param>
    public void Add(string group, IReadOnlyList<Resource>? resources)
    {
        if (resources is null)
            _unknown.Add(group);
        foreach (var resource in resources ?? [])
        {
            if (resource is not { Exclusive: true, OnEveryMember: false, Identity: var identity })
                continue;
            if (!_holders.TryGetValue(identity, out var groups))
                _holders.Add(identity, groups = []);
            groups.Add(group);
            if (!resource.EndsWithLease && !cluster.Declares(resource) && resource.NamelessIdentity() is { } nameless)
                _dropped.Add((group, nameless));
        }
    }

    /// <summary>A group of another name holds, or may hold, something exclusive of this one.</summary>
    public bool Conflict(Group wanted) =>
        _unknown.Exists(group => group != wanted.Name)
        || (_dropped.Count > 0 && _dropped.Exists(held =>
            held.Group != wanted.Name && wanted.Resources.Any(resource => resource.NamelessIdentity() == held.Nameless)))
        || (_holders.Count > 0 && wanted.Resources.Any(resource =>
            resource.Exclusive && _holders.TryGetValue(resource.Identity, out var groups)
                && groups.Exists(group => group != wanted.Name)));
}
