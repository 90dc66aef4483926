using System.Collections.Concurrent;
using ClusterPortal.Server.Live;

namespace ClusterPortal.Server.Agents;

/// <summary>Which other replicas each node's agent is connected to: two while the one that it left has not noticed. One writer.</summary>
public sealed class RemoteAgents(LiveClusters live)
{
    private readonly ConcurrentDictionary<(Guid Cluster, string Node), Guid[]> _replicas = new();

    /// <summary>The replica that it connected to last; null: none.</summary>
    public Guid? ReplicaOf(Guid cluster, string node) => _replicas.GetValueOrDefault((cluster, node))?[^1];

    public void Add(Guid cluster, string node, Guid replica)
    {
        _replicas[(cluster, node)] = [.. _replicas.GetValueOrDefault((cluster, node)) ?? [], replica];
        live.Find(cluster)?.ConnectedElsewhere(node, connected: true);
    }

    /// <summary>Undoes one <see cref="Add"/>.</summary>
    public void Remove(Guid cluster, string node, Guid replica)
    {
        List<Guid> others = [.. _replicas.GetValueOrDefault((cluster, node)) ?? []];
        others.Remove(replica);
        if (others.Count > 0)
            _replicas[(cluster, node)] = [.. others];
        else if (_replicas.TryRemove((cluster, node), out _))
            live.Find(cluster)?.ConnectedElsewhere(node, connected: false);
    }
}
