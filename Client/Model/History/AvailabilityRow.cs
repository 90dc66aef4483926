using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.History;

/// <summary>What the clients of one group or virtual service got in each period of a range.</summary>
public sealed record AvailabilityRow(SubjectKind Kind, string Name, IReadOnlyList<ServedTime> Periods)
{
    public ServedTime Total { get; } = new(Periods.Sum(p => p.ServedMs), Periods.Sum(p => p.OutageMs), Periods.Sum(p => p.UnverifiedMs));

    public string Percent => PercentOf(Total)?.ToString("0.###' %'", CultureInfo.InvariantCulture) ?? "–";

    /// <summary>
    /// The served share of the verified time, rounded down so that no outage looks like 100. Null if nothing tested the service,
    /// because then only its outages are known.
    /// </summary>
    public static double? PercentOf(ServedTime time) => time switch
    {
        { ServedMs: > 0 } => Math.Floor(100_000.0 * time.ServedMs / (time.ServedMs + time.OutageMs)) / 1_000,
        { OutageMs: > 0, UnverifiedMs: 0 } => 0,
        _ => null,
    };

    /// <summary>A VIP's services stand for it, so its group gets a row only if it has another VIP or is asked for.</summary>
    /// <param name="name">Only the group or service of this name; empty for all.</param>
    public static IReadOnlyList<(SubjectKind Kind, string Name)> SubjectsOf(ClusterTopology topology, string name)
    {
        var services = topology.VirtualServices.Where(service => name.Length == 0 || service.Name == name).ToList();
        var covered = services.Select(service => service.Address).ToHashSet(StringComparer.Ordinal);
        var groups = topology.Groups.Where(group => name.Length == 0 || group.Name == name)
            .Where(group => group.Resources.OfType<IpResource>().Any(vip => !covered.Contains(vip.Address)));
        return [.. services.Select(one => (SubjectKind.Service, one.Name)), .. groups.Select(one => (SubjectKind.Group, one.Name))];
    }
}
