using System.Globalization;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Install;

/// <summary>Puts what the portal itself needs soon into the status of its clusters, because only those have alert recipients.</summary>
public sealed partial class UpkeepWatch(
    AccessStore access, PortalCertificate certificate, LiveClusters live, IConfiguration configuration, TimeProvider time,
    ILogger<UpkeepWatch> log) : BackgroundService
{
    private const int MostTokensInCluster = 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>The search for PostgreSQL's versions starts programs.</summary>
    private static readonly TimeSpan SearchInterval = TimeSpan.FromHours(1);

    private IReadOnlyList<TokenInfo> _ending = [];
    private int? _successor;
    private long? _searchedAt;

    /// <summary>Null: it is no token, or its end is not near.</summary>
    public DateTimeOffset? NearEndOf(Guid caller) => _ending.FirstOrDefault(token => token.Id == caller)?.ExpiresAt;

    internal async Task LookAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var tokens = await access.TokensAsync(cancellationToken);
        _ending = [.. tokens.Where(token => EndingTokens.IsEnding(token, now)).OrderBy(token => token.ExpiresAt)];
        await SearchSuccessorAsync(cancellationToken);

        List<UpkeepItem> common = [];
        if (certificate.NearEnd() is { } end)
            common.Add(new() { Kind = UpkeepItem.Certificate, Name = "", EndsAt = end });
        if (_successor is { } major)
            common.Add(new() { Kind = UpkeepItem.Database, Name = major.ToString(CultureInfo.InvariantCulture) });
        foreach (var cluster in live.All)
            cluster.Needs([.. common, .. TokensOf(cluster.Head.Name)]);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            try
            {
                await LookAsync(stoppingToken);
            }
            catch (Exception e) when (e is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
            {
                NotLooked(log, e.Message); // a warning that cannot be given must not end the portal
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private IEnumerable<UpkeepItem> TokensOf(string cluster) => _ending
        .Where(token => token.Clusters?.Contains(cluster, StringComparer.Ordinal) != false).Take(MostTokensInCluster)
        .Select(token => new UpkeepItem { Kind = UpkeepItem.Token, Name = token.Name, EndsAt = token.ExpiresAt });

    private async Task SearchSuccessorAsync(CancellationToken cancellationToken)
    {
        if (_searchedAt is { } last && time.GetElapsedTime(last) < SearchInterval)
            return;
        _searchedAt = time.GetTimestamp();
        if (DatabaseUpgrade.PrivateDirectory(configuration) is not { } directory)
            return;
        var found = (await PostgresTools.SuccessorAsync(directory, cancellationToken))?.Major;
        if (found is { } major && found != _successor)
            HasSuccessor(log, major);
        _successor = found;
    }

    [LoggerMessage(LogLevel.Warning, "PostgreSQL {Major} is installed, but the portal's database still needs an older version. "
        + "Stop the portal, run \"clusterportal-server upgrade-database\", and start it again.")]
    private static partial void HasSuccessor(ILogger log, int major);

    [LoggerMessage(LogLevel.Warning, "The ends of tokens and of the certificate could not be checked: {Reason}")]
    private static partial void NotLooked(ILogger log, string reason);
}
