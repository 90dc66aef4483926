using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>An open alert. Its key keeps two replicas from announcing it twice; the events keep its history.</summary>
public sealed class AlertRow
{
    public Guid ClusterId { get; init; }

    public required string Kind { get; init; }

    /// <value>See <see cref="SubjectOf"/>.</value>
    public required string Subject { get; init; }

    public DateTimeOffset OpenedAt { get; init; }

    /// <value>A JSON object of strings.</value>
    public required string Data { get; init; }

    public string? KeyedData { get; init; }

    public bool Silenced { get; init; }

    /// <value>An <see cref="AlertAcknowledgement"/> as JSON.</value>
    public string? Acknowledgement { get; init; }

    /// <summary>The item is part of this column, so that the table's key tells the items of a subject apart.</summary>
    internal static string SubjectOf(ClusterAlert alert) => alert.Item is { } item ? alert.Subject + "/" + item : alert.Subject;

    internal ClusterAlert ToAlert()
    {
        var alert = new ClusterAlert(Kind, Subject, OpenedAt, EventStore.Particulars(Data, KeyedData))
        {
            Silenced = Silenced,
            Acknowledgement = Acknowledgement is null ? null : StoredJson.Read<AlertAcknowledgement>(Acknowledgement),
        };
        return alert.Item is null ? alert : alert with { Subject = alert.Data["subject"] };
    }
}
