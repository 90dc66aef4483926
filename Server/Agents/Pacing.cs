using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>
/// Decides whose counters are wanted every second: everybody's up to <c>Agents:FullReportsUpTo</c> (200) enrolled agents, and in a larger
/// fleet those of the clusters that somebody watches.
/// </summary>
public sealed class Pacing(AgentDirectory agents, IConfiguration configuration)
{
    private const string Setting = "Agents:FullReportsUpTo";

    /// <summary>With a second on the way to another replica, this leaves two of the five for which a report is fresh.</summary>
    private static readonly ReportPace Relaxed = new(AliveMs: 2_000, CountersMs: 10_000);

    private readonly int _fullUpTo = configuration.GetValue(Setting, 200) is >= 0 and var most
        ? most
        : throw new InvalidOperationException($"{Setting} must be 0 or more.");

    /// <value>Clusters that nobody watches report at the relaxed pace.</value>
    public bool IsRelaxed => agents.Count > _fullUpTo;

    public ReportPace Of(LiveCluster cluster)
    {
        return IsRelaxed && !cluster.IsWatched ? Relaxed : ReportPace.EverySecond;
    }
}
