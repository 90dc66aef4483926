using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Services;

/// <summary>A page's copy of the history of the rows that it shows. It is read again when they change, and every 10 seconds.</summary>
public sealed class AvailabilityFeed
{
    private static readonly TimeSpan ReadEvery = TimeSpan.FromSeconds(10);

    private (string Cluster, DateTimeOffset? Past, string Rows)? _asked;
    private DateTimeOffset _askedAt;

    /// <value>Null until the first answer, and after an error.</value>
    public ClusterAvailability? History { get; private set; }

    public PortalError? Error { get; private set; }

    public async Task FollowAsync(
        IPortal portal, string cluster, IReadOnlyList<ClientOutcome> rows, DateTimeOffset? past, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(portal);
        ArgumentNullException.ThrowIfNull(rows);
        var question = (cluster, past, string.Join('\n', rows.Select(row => (row.Subject, row.State))));
        if (rows.Count == 0 || (_asked == question && (past is not null || now - _askedAt < ReadEvery)))
            return;
        (_asked, _askedAt) = (question, now);
        var answer = await portal.Availability(cluster, [.. rows.Select(row => row.Subject)], past);
        if (_asked == question) // or else a newer question has overtaken it
            (History, Error) = (answer.Value, answer.Error);
    }
}
