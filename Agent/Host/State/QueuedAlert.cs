using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State;

/// <summary>One message of the agents to one recipient.</summary>
/// <param name="RecipientKey">A hash of the URL, which is a secret, and is read from the topology for each attempt.</param>
/// <param name="Recipient">What may be shown of it.</param>
/// <param name="At">When it was queued.</param>
internal sealed record QueuedAlert(long Id, string RecipientKey, string Recipient, DateTimeOffset At, IReadOnlyList<Notice> Notices)
{
    public string State { get; set; } = AlertDelivery.Pending;

    public int Attempts { get; init; }

    /// <value>Null: at once.</value>
    public DateTimeOffset? NextAttempt { get; init; }

    /// <value>Null until every node has tried it.</value>
    public string? Error { get; init; }

    /// <value>It only keeps alerts firing that were sent before.</value>
    public bool Repeats { get; init; }

    /// <value>For the alert command: the first line of the status.</value>
    public string Verdict { get; set; } = "";

    /// <value>For the alert command: an alert that has been sent is still open.</value>
    public bool LeavesProblems { get; init; }

    public AlertDelivery AsDelivery() => new(Id, Recipient, State, At, Notices[0].Headline(), Attempts, Error);
}
