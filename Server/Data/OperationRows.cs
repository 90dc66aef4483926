using System.Diagnostics.CodeAnalysis;

namespace ClusterPortal.Server.Data;

/// <summary>An operation, and which replica is at it.</summary>
public sealed class OperationRow
{
    public Guid Id { get; init; }

    public Guid ClusterId { get; init; }

    public required string Kind { get; init; }

    public int State { get; set; }

    public DateTimeOffset StartedAt { get; init; }

    /// <value>The whole as it is shown, as JSON.</value>
    public required string Document { get; set; }

    /// <value>What another replica needs to go on with it, as JSON; null: nobody can.</value>
    public string? Context { get; set; }

    public Guid Owner { get; set; }

    /// <value>By the database's clock. Past it another replica may take it over.</value>
    public DateTimeOffset OwnedUntil { get; set; }

    /// <value>Who asked for its end.</value>
    public string? CancelledBy { get; set; }
}

/// <summary>A whole picture of a cluster at one moment.</summary>
public sealed class PictureRow
{
    public Guid ClusterId { get; init; }

    public DateTimeOffset At { get; init; }

    /// <value>When a portal last saw that nothing but counters had changed since; null: it has not looked again.</value>
    public DateTimeOffset? Until { get; init; }

    /// <value>JSON, compressed by Brotli.</value>
    [SuppressMessage("Performance", "CA1819", Justification = "a column")]
    public required byte[] Content { get; init; }
}

/// <summary>A portal process that lives.</summary>
public sealed class ReplicaRow
{
    public Guid Id { get; init; }

    public DateTimeOffset SeenAt { get; init; }
}

/// <summary>The newest report of an agent, as the replica it is connected to tells the others.</summary>
public sealed class SharedReportRow
{
    public Guid ClusterId { get; init; }

    public required string Node { get; init; }

    public Guid Replica { get; init; }

    public DateTimeOffset SeenAt { get; init; }

    /// <value>A <see cref="Shared.Contracts.NodeReport"/> as JSON; null: connected, and nothing reported yet.</value>
    public string? Report { get; init; }
}

/// <summary>A command for an agent that is connected to another replica.</summary>
public sealed class ForwardedCommandRow
{
    public Guid Id { get; init; }

    public Guid Replica { get; init; }

    public Guid ClusterId { get; init; }

    public required string Node { get; init; }

    public DateTimeOffset At { get; init; }

    public required string Command { get; init; }

    /// <value>Null: not answered yet.</value>
    public string? Result { get; init; }
}
