using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Services;

/// <summary>All virtual services of a cluster together. A machine counts once for each service that it serves.</summary>
/// <param name="IsMeasured">A director has reported counters just now.</param>
/// <param name="Troubled">The servers that are not simply up, the worst first.</param>
public sealed record ClusterLoad(
    bool IsMeasured, ulong Rate, long OpenConnections, int Up, IReadOnlyList<string> ServerGrades, IReadOnlyList<ServerRow> Troubled)
{
    private static readonly PerSnapshot<ClusterLoad> Summed = new(Sum);

    /// <value>The troubled servers that an administrator has drained on purpose, and that need no attention.</value>
    public int Drained => Troubled.Count(server => server.IsOutOfService || server.State is "drained" or "draining");

    public static ClusterLoad Of(ClusterStatus status, DateTimeOffset now) => Summed.Of(status, now);

    private static ClusterLoad Sum(ClusterStatus status, DateTimeOffset now)
    {
        var services = ServiceSums.Of(status, now).Where(service => service.Row.Declared is not null).ToList();
        var servers = services.SelectMany(service => service.Row.Servers).Where(server => server.IsDeclared).ToList();
        return new(
            services.Exists(service => service.Carries is not null),
            (ulong)services.Sum(service => (double)service.Rate),
            services.Sum(service => service.Carries?.ActiveConn ?? 0),
            servers.Count(server => server.Why is null),
            servers.ConvertAll(server => server.Grade),
            [.. servers.Where(server => server.Grade != "good").OrderBy(server => ClusterJudge.Rank(server.Grade))]);
    }
}
