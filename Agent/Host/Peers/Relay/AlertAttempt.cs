namespace ClusterPortal.Agent.Host.Peers.Relay;

/// <summary>How far a member has got with a message that it was asked to deliver.</summary>
internal sealed record AlertAttempt(bool HasEnded)
{
    /// <value>Null: it has arrived, or is on its way.</value>
    public string? Error { get; init; }

    /// <value>The recipient has said no.</value>
    public bool IsRefused { get; init; }
}
