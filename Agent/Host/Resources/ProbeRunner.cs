using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>Turns the probes of groups that do not run here into work for a group's thread, and lets a start cut them short.</summary>
internal sealed class ProbeRunner
{
    private readonly ConcurrentDictionary<string, CancellationTokenSource> _underWay = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, IReadOnlyList<Resource>> _found = new(StringComparer.Ordinal);

    /// <summary>The work answers the resources that run, or null if it was cut short.</summary>
    public Func<IReadOnlyList<Resource>?> Prepare(ProbeGroup order, Func<Resource, ResourceControl> control, CancellationToken end)
    {
        Cancel(order.Group);
        var cancelled = (_underWay[order.Group] = new CancellationTokenSource()).Token;
        return () =>
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancelled, end);
            if (order.Stops is { } late && !either.IsCancellationRequested)
                control(late).Stop(end);
            List<Resource> found = [.. order.Resources.Where(r => !either.IsCancellationRequested && control(r).HasCopy(either.Token))];
            return either.IsCancellationRequested ? null : _found[order.Group] = found;
        };
    }

    public void Cancel(string group)
    {
        if (_underWay.TryRemove(group, out var probe))
            probe.Cancel();
    }

    /// <summary>True once, if the last probe of the group found it. On the group's thread.</summary>
    public bool TakeFound(string group, Resource resource)
    {
        if (!_found.TryGetValue(group, out var found) || found.All(r => r.Identity != resource.Identity))
            return false;
        _found[group] = [.. found.Where(r => r.Identity != resource.Identity)];
        return true;
    }
}
