namespace ClusterPortal.Shared.Contracts;

/// <summary>The outcome of a test message to one recipient.</summary>
/// <param name="Recipient">A mail address, or the scheme and host of a webhook.</param>
/// <param name="Delivered">The mail server or webhook accepted the message.</param>
/// <param name="Error">Why it was not delivered.</param>
public sealed record RecipientTest(string Recipient, bool Delivered, string? Error);
