using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Trials;

/// <summary>What was well before a change, and must stay so.</summary>
public sealed record TrialBaseline
{
    /// <value>The revision on trial.</value>
    public required long Revision { get; init; }

    /// <value>See <see cref="Data.ClusterHead.LastInForce"/>. Null: stored by 0.2.0 or earlier.</value>
    public long? InForce { get; init; }

    /// <value>Nodes that were connected, and the peers that each heard.</value>
    public required IReadOnlyDictionary<string, IReadOnlyList<string>> Peers { get; init; }

    /// <value>Nodes that had quorum.</value>
    public required IReadOnlyList<string> Quorate { get; init; }

    /// <value>Groups that ran somewhere.</value>
    public required IReadOnlyList<string> Running { get; init; }

    /// <value>Virtual services of which a real server answered.</value>
    public required IReadOnlyList<string> Served { get; init; }

    /// <value>How long a node is watched after it has taken the revision: a loss needs deadtime to show, and a report a second to come.</value>
    public required TimeSpan Watch { get; init; }

    public long RollbackTarget() => InForce ?? Revision - 1;

    /// <param name="after">What the revision declares: what it takes away itself is not missed.</param>
    public static TrialBaseline Of(ClusterStatus status, ClusterTopology after, long revision)
    {
        ArgumentNullException.ThrowIfNull(status);
        ArgumentNullException.ThrowIfNull(after);
        var stays = after.Nodes.Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        var nodes = status.Nodes.Where(n => n is { Connected: true, Report: not null } && stays.Contains(n.Name)).ToList();
        var view = ClusterView.Of(status);
        var served = view.Reports.Where(r => stays.Contains(r.Node)).SelectMany(r => r.Checks).Where(c => c.State == CheckState.Up)
            .Select(c => c.Service).ToHashSet(StringComparer.Ordinal);
        var deadtime = Math.Max(status.Topology.Timing.DeadtimeMs, after.Timing.DeadtimeMs);
        return new()
        {
            Revision = revision,
            Peers = nodes.ToDictionary(n => n.Name, n => (IReadOnlyList<string>)[.. n.Report!.Peers.Where(p => p.Up && stays.Contains(p.Node)).Select(p => p.Node)], StringComparer.Ordinal),
            Quorate = [.. nodes.Where(n => n.Report!.Membership.Quorate).Select(n => n.Name)],
            Running = [.. EnabledResources.Of(after).Groups
                .Where(g => !g.Disabled && view.Group(g.Name)?.Owners.Any(stays.Contains) == true).Select(g => g.Name)],
            Served = [.. after.VirtualServices.Where(s => served.Contains(s.Name)).Select(s => s.Name)],
            Watch = TimeSpan.FromMilliseconds((2 * deadtime) + 1_500),
        };
    }
}
