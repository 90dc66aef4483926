namespace ClusterPortal.Shared.Contracts;

/// <param name="Events">The matching events, newest first.</param>
/// <param name="Cursor">For the page after this; null at the end.</param>
public sealed record EventPage(IReadOnlyList<ClusterEvent> Events, string? Cursor);

/// <param name="Severity">At least this.</param>
/// <param name="At">Only what had happened by then.</param>
public sealed record EventQuery(string? Node = null, string? Kind = null, EventSeverity? Severity = null,
    string? Cursor = null, int Limit = 200, DateTimeOffset? At = null)
{
    /// <value>Only what happened then or later.</value>
    public DateTimeOffset? Since { get; init; }
}
