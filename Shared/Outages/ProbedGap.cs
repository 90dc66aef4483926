using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Outages;

/// <summary>A time in which a probe got no answer. It is a client's loss itself, so its ends are exact.</summary>
public sealed record ProbedGap(string Subject, ClusterEvent Ended, Stretch Length)
{
    private const double LongestMs = 1e11;

    /// <summary>Those at the topology's VIPs. A gap at a virtual service's port is that service's.</summary>
    public static IEnumerable<ProbedGap> Of(IEnumerable<ClusterEvent> events, ClusterTopology topology, Clocks clocks)
    {
        foreach (var e in events.Where(one => one.Kind == EventKind.ClientGapEnded).DistinctBy(one => (one.Node, one.Order)))
        {
            var hasLength = double.TryParse(e.Data.GetValueOrDefault("gapMs"), CultureInfo.InvariantCulture, out var ms);
            if (!hasLength || ms is not (> 0 and < LongestMs) || FactEvent.ClockOf(e) is not { } end)
                continue;
            if (SubjectOf(e.Data.GetValueOrDefault("target"), topology) is not { } subject)
                continue;
            var lengthUs = (long)Math.Round(ms * 1_000);
            var place = clocks.Place(end);
            yield return new(subject, e, new(new(end.At(end.Us - lengthUs), place - lengthUs), new(end, place)));
        }
    }

    private static string? SubjectOf(string? url, ClusterTopology topology)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var target))
            return null;
        var group = topology.Groups.FirstOrDefault(one =>
            one.Resources.OfType<IpResource>().Any(vip => ClientCheck.IsSame(vip.Address, target.IdnHost)));
        if (group is null)
            return null;
        var service = IpvsCompiler.ServicesOf(topology, group)
            .FirstOrDefault(one => one.Port == target.Port && one.Address is { } its && ClientCheck.IsSame(its, target.IdnHost));
        return service is null ? Subjects.Group(group.Name) : Subjects.Service(service.Name);
    }
}
