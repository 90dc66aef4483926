namespace ClusterPortal.Shared.Contracts;

/// <summary>What a change or an action would do to something that is served now, or to a node.</summary>
/// <param name="Kind">One of <see cref="ImpactKind"/>.</param>
/// <param name="Subject">The VIP, or the name of the virtual service, resource, group or node.</param>
/// <param name="Effect">One of <see cref="ImpactEffect"/>.</param>
/// <param name="Message">The same in English, with the downtime.</param>
public sealed record Impact(string Kind, string Subject, string Effect, string Message)
{
    public KeyedMessage? KeyedMessage { get => KeyedText.Of(Message); init => Message = KeyedText.Link(Message, value); }

    /// <value>The group that holds it now.</value>
    public string? Group { get; init; }

    /// <value>The node that serves it now.</value>
    public string? From { get; init; }

    /// <value>The node that would serve it. Null: it would be served nowhere.</value>
    public string? To { get; init; }

    /// <value>The expected interruption, from measured start and stop times. Null: unknown, or it stops for good.</value>
    public double? DowntimeMs { get; init; }
}

public static class ImpactKind
{
    public const string Vip = "vip";
    public const string Service = "service";
    public const string Resource = "resource";
    public const string Group = "group";
    public const string Node = "node";
}

public static class ImpactEffect
{
    /// <summary>It is not served afterwards.</summary>
    public const string Stop = "stop";

    /// <summary>It is stopped and started again on the same node.</summary>
    public const string Restart = "restart";

    /// <summary>It is served by another node afterwards.</summary>
    public const string Move = "move";

    /// <summary>The cluster fences the node. It counts as a stop.</summary>
    public const string Fence = "fence";

    /// <summary>The service stays, but open connections break. It counts as an interruption.</summary>
    public const string Reset = "reset";

    /// <summary>Latent: the group's edit waits for the end of a maintenance, or until the group is managed again.</summary>
    public const string Defer = "defer";

    /// <summary>Latent: the group would no longer survive the loss of its node.</summary>
    public const string NoFailover = "no-failover";
}
