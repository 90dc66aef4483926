namespace ClusterPortal.Shared.Contracts;

/// <summary>Somebody has taken an alert on. It lasts until the alert ends, and changes nothing about what is sent.</summary>
/// <param name="By">The user or token that gave it.</param>
/// <param name="At">When they gave it.</param>
/// <param name="Note">What they wrote for the others.</param>
public sealed record AlertAcknowledgement(string By, DateTimeOffset At, string Note);
