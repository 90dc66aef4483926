using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>An open alert. Its key keeps two replicas from announcing it twice; the events keep its history.</summary>
public sealed class AlertRow
{
    public Guid ClusterId { get; init; }

    public required string Kind { get; init; }

    public required string Subject { get; init; }

    public DateTimeOffset OpenedAt { get; init; }

    /// <value>A JSON object of strings.</value>
    public required string Data { get; init; }

    public string? KeyedData { get; init; }

    public bool Silenced { get; init; }

    internal ClusterAlert ToAlert() => new(Kind, Subject, OpenedAt, EventStore.Particulars(Data, KeyedData)) { Silenced = Silenced };
}
