using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>One virtual service on the director that gets its clients.</summary>
/// <param name="Director">The owner of its VIP, or for a firewall mark of its group; null: no reporting node.</param>
/// <param name="Row">Null: it is not in that director's table.</param>
/// <param name="Checks">That director's.</param>
public sealed record ServiceView(VirtualService Declared, NodeReport? Director, ServiceReport? Row, IReadOnlyList<CheckReport> Checks)
{
    public const string ChecksFail = "checks";
    public const string NoWeight = "no-weight";
    public const string NotInTable = "not-in-table";

    /// <summary>Why the director cannot forward a new connection; null if it can, or if there is no director.</summary>
    /// <param name="revision">The one that declares the service. A director with an older one may not know it yet.</param>
    internal string? Outage(long revision)
    {
        if (Director is null || Row?.Destinations.Any(d => d.Fallback) == true)
            return null;
        if (Checks.Count > 0 && Checks.All(c => c.State == CheckState.Down))
            return ChecksFail;
        if (Row is not null)
            return Row.Destinations.Any(d => d.Weight > 0) ? null : NoWeight;
        return Director.Table.Kind != TableKind.None && Director.RevisionNumber == revision ? NotInTable : null;
    }
}
