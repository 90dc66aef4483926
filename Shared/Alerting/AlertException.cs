namespace ClusterPortal.Shared.Alerting;

/// <summary>An alert did not get through. The message is shown to viewers, so it holds no secret.</summary>
public sealed class AlertException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <value>The recipient answered and said no, so waiting for hours would not help.</value>
    public bool Refused { get; init; }

    /// <value>The message on one short line. It may quote the recipient.</value>
    public string Reason => string.Concat(Message.Take(300).Select(c => char.IsControl(c) || char.IsSurrogate(c) ? ' ' : c));
}
