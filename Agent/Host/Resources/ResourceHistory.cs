using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>
/// What this run of the agent knows about each resource since its last proven stop. It decides what "not installed" proves.
/// </summary>
internal sealed class ResourceHistory
{
    private readonly ConcurrentDictionary<string, bool> _mayRun = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, (Resource Declared, Instant At)> _seenStopped = new(StringComparer.Ordinal);

    public bool NeverRan(string resource) => _mayRun.TryGetValue(resource, out var mayRun) && !mayRun;

    public void MayRun(string resource) => _mayRun[resource] = true;

    /// <summary>Counts only if nothing before it suggested that the resource runs.</summary>
    public void CannotRun(string resource) => _mayRun.TryAdd(resource, false);

    public void Stopped(string resource) => _mayRun.TryRemove(resource, out _);

    public void Saw(Resource resource, ResourceWord? word) =>
        _seenStopped[resource.Name] = (resource, word is { Condition: ResourceCondition.Stopped } ? LeaseClock.Now : Instant.Past);

    /// <summary>Its last status said "stopped", and is as recent as a standby's probes keep it. True once for each status.</summary>
    public bool TakeStopped(Resource resource) => _seenStopped.TryRemove(resource.Name, out var seen)
        && Planner.SameRun(seen.Declared, resource)
        && LeaseClock.Now < seen.At + TimeSpan.FromMilliseconds(2L * resource.MonitorIntervalMs);
}
