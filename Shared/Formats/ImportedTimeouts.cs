using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>Gives the imported directors the idle timeouts that the files set.</summary>
internal static class ImportedTimeouts
{
    public static List<Group> Add(List<Group> groups, IReadOnlyList<TimeoutLine> lines, bool hasServices)
    {
        var timeouts = lines.Select(line => line.Timeouts).Aggregate(IdleTimeouts.None, Override);
        foreach (var (line, own) in lines)
        {
            if (own == IdleTimeouts.None)
                line.Ignored($"This value changes nothing.");
            else if (!hasServices)
                line.Warning(1, $"The timeouts are not imported, because the files have no virtual service. Run ipvsadm --set at boot.");
            else if (Override(timeouts, own) != timeouts)
                line.Warning(1, $"A later line or file sets other timeouts, which now apply on every director.");
            else
                line.Translated($"Every director keeps these idle timeouts.");
        }

        if (!hasServices || timeouts == IdleTimeouts.None)
            return groups;
        return groups.ConvertAll(group => group with { Resources = [.. group.Resources.Select(resource => With(timeouts, resource))] });
    }

    private static Resource With(IdleTimeouts timeouts, Resource resource) =>
        resource is DirectorResource director ? director with { Timeouts = timeouts } : resource;

    private static IdleTimeouts Override(IdleTimeouts earlier, IdleTimeouts later) => new()
    {
        TcpSeconds = later.TcpSeconds ?? earlier.TcpSeconds,
        TcpFinSeconds = later.TcpFinSeconds ?? earlier.TcpFinSeconds,
        UdpSeconds = later.UdpSeconds ?? earlier.UdpSeconds,
    };
}
