using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>
/// What a prediction knows of the real hosts: how long their starts and stops took, and which resources they cannot start.
/// </summary>
internal sealed class KnownHosts
{
    private readonly ILookup<string, (string Node, ResourceTime Time)> _times;

    /// <summary>Appended resources whose start fails now. The cause is usually the declaration, so they would fail on any node.</summary>
    private readonly List<Resource> _failing;

    /// <param name="topology">The one in force.</param>
    public KnownHosts(ClusterStatus status, ClusterTopology topology)
    {
        // An old report will do for these: its times are still the best that is known.
        _times = status.Nodes.SelectMany(node => (node.Report?.ResourceTimes ?? []).Select(time => (node.Name, time)))
            .ToLookup(found => found.time.Resource, StringComparer.Ordinal);
        var failed = ClusterView.Of(status).Reports.SelectMany(report => report.Groups)
            .Where(group => group is { RunsUpTo: not null, Error: not null, FailCount: 0 }).Select(group => group.FailedResource)
            .ToHashSet(StringComparer.Ordinal);
        _failing = [.. topology.Groups.SelectMany(group => group.Resources).Where(resource => failed.Contains(resource.Name))];

        // Redis can demand standbys too, but does not wait for them.
        var waiting = topology.Groups.SelectMany(group => group.Resources).Where(r => r is OcfResource { Type: not "redis" });
        var demanding = ClusterView.Of(status).Reports.SelectMany(report => report.Copies ?? [])
            .Where(copy => copy is { Primary: true, NeededStandbys: > 0 } or { Alone: true }).Select(copy => copy.Resource);
        SynchronousClones = [.. waiting.Select(clone => clone.Name).Intersect(demanding, StringComparer.Ordinal)];
    }

    /// <value>The clones whose primary acknowledges nothing that its successor would lack.</value>
    public IReadOnlyList<string> SynchronousClones { get; }

    /// <value>The resources that a node has said it could not start.</value>
    public IReadOnlyCollection<(string Node, string Resource)> Lacking { get; init; } = [];

    /// <value>The nodes that have said they could open none of their heartbeat paths.</value>
    public IReadOnlyCollection<string> Isolated { get; init; } = [];

    /// <value>The ping groups of the draft that a node has tried in vain.</value>
    public IReadOnlyList<PingLoss> SilentPings { get; init; } = [];

    /// <inheritdoc cref="DraftReview.Tried"/>
    public IReadOnlyList<(string Node, ConditionReport Result)> Tried { get; init; } = [];

    /// <value>What a start or stop takes that no node has timed.</value>
    public TimeSpan Untimed { get; init; }

    /// <value>The prediction has needed <see cref="Untimed"/>.</value>
    public bool HasGuessed { get; private set; }

    public bool Lacks(string node, Resource resource) =>
        Lacking.Contains((node, resource.Name))
        || _failing.Exists(failing => failing.Name == resource.Name && Planner.SameRun(failing, resource));

    public TimeSpan StartOf(string node, Resource resource) => Duration(node, resource, time => time.StartMs);

    public TimeSpan StopOf(string node, Resource resource) => Duration(node, resource, time => time.StopMs);

    /// <summary>The node's own time, or else the longest of the others. A route or rule is one call to the kernel.</summary>
    private TimeSpan Duration(string node, Resource resource, Func<ResourceTime, double?> read)
    {
        if (resource is RouteResource or RuleResource || Lacks(node, resource))
            return TimeSpan.Zero;
        var known = _times[resource.Name].Select(found => (found.Node, Ms: read(found.Time)))
            .Where(found => found.Ms is >= 0 and < 1e9).ToList();
        if ((known.Find(found => found.Node == node).Ms ?? known.Max(found => found.Ms)) is { } ms)
            return TimeSpan.FromMilliseconds(ms);
        HasGuessed = true;
        return Untimed;
    }
}
