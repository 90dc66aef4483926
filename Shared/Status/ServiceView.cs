using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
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
    public const string OnFallback = "fallback";

    /// <summary>Why the director gives a new connection to no real server; null if it does, or if there is no director.</summary>
    /// <param name="revision">The one that declares the service. A director with an older one may not know it yet.</param>
    public string? Outage(long revision)
    {
        if (Director is null)
            return null;
        var weighted = (Row?.Destinations ?? []).Where(d => d.Weight > 0).ToList();
        if (weighted is [{ Fallback: true } fallback])
            return Declared.RealServers.Count == 0 || IsRealServer(fallback) ? null : OnFallback;
        if (Checks.Count > 0 && Checks.All(c => c.State == CheckState.Down) && !Health().Taking(Declared).Any(IsUnchecked))
            return ChecksFail;
        if (Row is not null)
            return weighted.Count > 0 ? null : NoWeight;
        return Director.Table.Kind != TableKind.None && Director.RevisionNumber == revision ? NotInTable : null;
    }

    private ServerHealth Health() => new(Checks);

    private bool IsUnchecked(RealServer server) => (server.Check ?? Declared.Check).Type == CheckType.On;

    /// <summary>A real server may be the fallback too. The table then marks it as the fallback, also while it works.</summary>
    private bool IsRealServer(DestinationReport fallback) =>
        Health().Taking(Declared).Any(server => IpvsCompiler.ServerName(Declared, server) == fallback.Remote);
}
