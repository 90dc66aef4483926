using ClusterPortal.Shared.Alerting;

namespace ClusterPortal.Server.Data;

/// <summary>One message to one recipient, from the moment it is queued.</summary>
public sealed class DeliveryRow
{
    public long Id { get; init; }

    public Guid ClusterId { get; init; }

    /// <value>A hash of the address or URL. The URL is a secret, and is read from the topology for each attempt.</value>
    public required string RecipientKey { get; init; }

    /// <value>What may be shown of it.</value>
    public required string Recipient { get; init; }

    public DateTimeOffset At { get; init; }

    public List<string> Lines { get; set; } = [];

    /// <value>A JSON array with a <see cref="Notice"/> for each line.</value>
    public string Notices { get; set; } = "[]";

    /// <value>It only keeps alerts firing that were sent before.</value>
    public bool Repeats { get; init; }

    public required string State { get; set; }

    public int Attempts { get; set; }

    /// <value>By the database's clock. During an attempt: when another replica may take it over.</value>
    public DateTimeOffset NextAttempt { get; set; }

    public string? Error { get; set; }

    internal List<Notice> ReadNotices() => StoredJson.Read<List<Notice>>(Notices);
}
