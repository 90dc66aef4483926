namespace ClusterPortal.Shared.Contracts;

/// <summary>One message to one recipient.</summary>
/// <param name="Id">Identifies the delivery.</param>
/// <param name="Recipient">A mail address, or the scheme and host of a webhook.</param>
/// <param name="State">How far the message has got: pending, delivered or failed.</param>
/// <param name="At">When the message was queued.</param>
/// <param name="Summary">Its first line.</param>
/// <param name="Attempts">How often the portal has tried to send it.</param>
/// <param name="Error">Why the latest attempt failed.</param>
public sealed record AlertDelivery(long Id, string Recipient, string State, DateTimeOffset At,
    string Summary, int Attempts, string? Error);
