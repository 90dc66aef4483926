namespace ClusterPortal.Server.Alerts;

/// <summary>An alert did not get through. The message is shown to viewers, so it holds no secret.</summary>
public sealed class AlertException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <value>The recipient answered and said no, so waiting for hours would not help.</value>
    public bool Refused { get; init; }
}
