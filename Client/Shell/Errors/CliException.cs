namespace ClusterPortal.Client.Shell.Errors;

/// <summary>Ends the command with a message that says what is wrong and what to do.</summary>
internal sealed class CliException(ExitCode code, string message) : Exception(message)
{
    public ExitCode Code { get; } = code;

    /// <value>Printed below the message, one per line.</value>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <value>The HTTP status of the portal's refusal; null for any other failure.</value>
    public int? Status { get; init; }

    /// <value>The last word of the problem's type, such as <c>conflict</c>; null for any other failure.</value>
    public string? ProblemType { get; init; }

    /// <value>The portal is down or busy, so the same request may succeed later.</value>
    public bool IsTransient { get; init; }
}
