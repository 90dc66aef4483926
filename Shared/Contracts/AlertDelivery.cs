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
    string Summary, int Attempts, string? Error)
{
    public const string Pending = "pending";
    public const string Delivered = "delivered";
    public const string Failed = "failed";

    /// <summary>One lost packet or a restart of the recipient is over before so many attempts.</summary>
    private const int AttemptsOfFault = 4;

    /// <summary>It has been given up, or has failed several times.</summary>
    public bool KeepsFailing() => State == Failed || (Error is not null && Attempts >= AttemptsOfFault);
}
