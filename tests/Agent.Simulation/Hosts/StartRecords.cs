using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>The agents' records in /run of what they have started. They outlive an agent, but not the boot.</summary>
internal sealed class StartRecords
{
    private readonly List<(string Group, Resource Resource)> _started = [];
    private readonly SortedDictionary<string, Group> _runs = new(StringComparer.Ordinal);

    public IReadOnlyList<Group> Started => [.. _started.GroupBy(record => record.Group, record => record.Resource, StringComparer.Ordinal)
        .Select(group => new Group { Name = group.Key, Resources = [.. group] })];

    public IReadOnlyList<Group> Runs => [.. _runs.Values.Where(run =>
        _started.TrueForAll(record => record.Group != run.Name || run.Resources.Any(other => Planner.SameRun(record.Resource, other))))];

    public void Add(string group, Resource resource)
    {
        if (IndexOf(group, resource) < 0)
            _started.Add((group, resource));
    }

    public void SetRun(Group run)
    {
        if (_started.Exists(record => record.Group == run.Name))
            _runs[run.Name] = run;
    }

    public void Replace(string group, Resource before, Resource after) => _started[IndexOf(group, before)] = (group, after);

    public void Remove(string group, Resource resource)
    {
        if (IndexOf(group, resource) is >= 0 and var index)
            _started.RemoveAt(index);
        if (!_started.Exists(record => record.Group == group))
            _runs.Remove(group);
    }

    private int IndexOf(string group, Resource resource) =>
        _started.FindIndex(record => record.Group == group && Planner.SameRun(record.Resource, resource));
}
