using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>
/// Drains, maintenance and a node's time out of service are stored in the topology, but they describe work that is going on now.
/// A rollback leaves them as they are, and so does an <see cref="AppliedFile"/>.
/// </summary>
internal static class RollbackTarget
{
    /// <summary>
    /// If they are the only difference and the newest revision changed nothing else, the rollback can only be meant for them. So a
    /// rollback that is repeated changes nothing.
    /// </summary>
    /// <param name="previous">The revision before the current one.</param>
    public static ClusterTopology Of(ClusterTopology old, ClusterTopology current, ClusterTopology previous)
    {
        var (kept, now) = (WithState(old, current), CanonicalJson.Write(current));
        return CanonicalJson.Write(kept) == now && CanonicalJson.Write(WithState(previous, current)) == now ? old : kept;
    }

    /// <summary>The nodes that the rollback returns to service, and the work that goes on although the old revision lacks it.</summary>
    /// <param name="meant">From <see cref="Of"/>.</param>
    public static IEnumerable<ValidationProblem> WorkWarnings(ClusterTopology old, ClusterTopology meant, ClusterTopology current) =>
        AppliedFile.Returned(meant, current).Concat(AppliedFile.Kept(old, meant));

    /// <summary>After an automatic rollback the previous revision is the harmful one, and an operator may not have noticed.</summary>
    public static IEnumerable<Sentence> Warnings(long revision, IEnumerable<ClusterEvent> events) => events
        .Where(e => e.Kind == EventKind.RevisionRolledBack)
        .Where(e => e.Data.GetValueOrDefault("revision") == revision.ToString(CultureInfo.InvariantCulture))
        .Select(e => Sentence.Reported(e.Data.GetValueOrDefault("reason")))
        .Select(harm => (Sentence)$"This restores revision {revision}, which was rolled back because it did harm: {harm}")
        .Take(1);

    public static bool HasServer(VirtualService service) => service.RealServers.Any(server => server is { Drain: false, Weight: > 0 });

    public static ClusterTopology WithState(ClusterTopology old, ClusterTopology current)
    {
        var services = current.VirtualServices.ToLookup(service => service.Name, StringComparer.Ordinal);
        return old with
        {
            Nodes = [.. old.Nodes.Select(node =>
                current.Nodes.FirstOrDefault(n => n.Name == node.Name) is { } now ? WithState(node, now) : node)],
            VirtualServices = [.. old.VirtualServices.Select(s => services[s.Name].FirstOrDefault() is { } now ? WithDrains(s, now) : s)],
        };
    }

    private static Node WithState(Node old, Node current)
    {
        var wasInOwnStandby = old.Standby && old.OutOfService?.Standby != true;
        return old with
        {
            Maintenance = current.Maintenance,
            Standby = current.OutOfService is null ? wasInOwnStandby : current.Standby,
            OutOfService = current.OutOfService,
        };
    }

    /// <summary>Not if that would leave the service without a real server.</summary>
    private static VirtualService WithDrains(VirtualService old, VirtualService current)
    {
        var drains = current.RealServers.ToLookup(s => IpvsCompiler.ServerName(current, s), s => s.Drain, StringComparer.Ordinal);
        var servers = old.RealServers.Select(s =>
            s with { Drain = drains[IpvsCompiler.ServerName(old, s)].FirstOrDefault(s.Drain) }).ToList();
        var kept = old with { RealServers = servers };
        return HasServer(kept) ? kept : old;
    }
}
