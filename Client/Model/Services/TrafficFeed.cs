using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Services;

/// <summary>A page's copy of a service's traffic. It is read again when the question changes, and twice a minute in the present.</summary>
public sealed class TrafficFeed
{
    private static readonly TimeSpan ReadEvery = TimeSpan.FromSeconds(30);

    private (string Cluster, string Service, int Hours, string? RealServer, DateTimeOffset? Past)? _asked;
    private DateTimeOffset _askedAt;

    /// <value>Null until the first answer, and after an error.</value>
    public TrafficHistory? History { get; private set; }

    public PortalError? Error { get; private set; }

    /// <value>The real server that <see cref="History"/> is about; null: all.</value>
    public string? RealServer { get; private set; }

    /// <summary>Answers whether anything was read.</summary>
    public async Task<bool> FollowAsync(
        IPortal portal, (string Cluster, string Service, int Hours, string? RealServer, DateTimeOffset? Past) question, DateTimeOffset now)
    {
        if (_asked == question && (question.Past is not null || now - _askedAt < ReadEvery))
            return false;
        (_asked, _askedAt) = (question, now);
        var answer = await portal.Traffic(question.Cluster, question.Service, question.Hours, question.RealServer, question.Past);
        if (_asked != question)
            return false; // overtaken by a newer question
        (History, Error, RealServer) = (answer.Value, answer.Error, question.RealServer);
        return true;
    }
}
