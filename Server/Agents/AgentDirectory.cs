using System.Collections.Concurrent;
using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Agents;

/// <summary>
/// All enrolled agents and their newest stored event, in memory: agents sign in and are answered while the database is away.
/// Read again whenever a replica says that it changed.
/// </summary>
public sealed class AgentDirectory
{
    private readonly ConcurrentDictionary<Guid, long> _lastSequence = new();
    private readonly ConcurrentDictionary<Guid, AgentRecord> _agents = new();
    private readonly ConcurrentDictionary<Guid, AgentRecord[]> _byCluster = new();
    private volatile int _count;

    public int Count => _count;

    public AgentRecord? Find(Guid id) => _agents.GetValueOrDefault(id);

    public IEnumerable<AgentRecord> Of(Guid clusterId) => _byCluster.GetValueOrDefault(clusterId) ?? [];

    /// <summary>Takes the newest list and answers the agents that are no more. One caller at a time.</summary>
    /// <param name="only">The list is that of this cluster; null: of all.</param>
    public IReadOnlyList<AgentRecord> Replace(IReadOnlyList<AgentRecord> agents, Guid? only = null)
    {
        var now = agents.ToLookup(a => a.ClusterId);
        List<AgentRecord> gone = [];
        foreach (var cluster in only is { } one ? [one] : _byCluster.Keys.Union(now.Select(c => c.Key)).ToList())
        {
            gone.AddRange(Of(cluster).ExceptBy(now[cluster].Select(a => a.Id), a => a.Id));
            foreach (var agent in now[cluster])
                _agents[agent.Id] = agent;
            if (now.Contains(cluster))
                _byCluster[cluster] = [.. now[cluster]];
            else
                _byCluster.TryRemove(cluster, out _);
        }

        foreach (var agent in gone)
            _agents.TryRemove(KeyValuePair.Create(agent.Id, agent));
        _count = _agents.Count;
        return gone;
    }

    public long LastSequence(Guid agent) => _lastSequence.GetValueOrDefault(agent);

    public void Stored(Guid agent, long sequence) =>
        _lastSequence.AddOrUpdate(agent, sequence, (_, before) => Math.Max(before, sequence));
}
