using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>A program with its arguments; never run through a shell.</summary>
public sealed record ProgramCall(params IReadOnlyList<string> Arguments)
{
    private static readonly IReadOnlyDictionary<string, string> Inherited = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <value>Added to the agent's own.</value>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = Inherited;

    /// <value>What the program reads on standard input; secrets travel here, never as arguments.</value>
    public string Input { get; init; } = "";

    /// <value>It may leave a daemon behind that holds its output open for ever: nobody waits long for the output's end.</value>
    public bool LeavesDaemon { get; init; }

    /// <value>Gets the id of its process, which also names its process group.</value>
    public Action<int>? Started { get; init; }

    /// <value>Null: it is ended at its timeout, whatever it is doing.</value>
    public Overrun? Overrun { get; init; }

    /// <value>Gets each line of standard output on another thread, for output of any length. The end then has none of it.</value>
    public Action<string>? EachLine { get; init; }

    public override string ToString() => string.Join(' ', InlineSecrets.Hide(Arguments));
}

/// <summary>How a program ended.</summary>
/// <param name="ExitCode">Null: it did not end by itself.</param>
/// <param name="Trouble">Why there is no exit code, or why its caller counts it as failed.</param>
public sealed record ProgramEnd(int? ExitCode, string Output, string Errors, Sentence? Trouble = null)
{
    private const int LongestWord = 400;

    /// <value>There is no such program on this node.</value>
    public bool Missing { get; init; }

    /// <value>This machine could not run it to its end, as for want of processes or memory. It then has no exit code.</value>
    public bool WasPrevented { get; init; }

    /// <value>The id of a process that SIGKILL has not ended, because it hangs in the kernel.</value>
    public int? Survivor { get; init; }

    /// <value>All processes of a killed program that were still there, its children too, as <see cref="ProcessGroup"/> names them.</value>
    public IReadOnlyList<string> Survivors { get; init; } = [];

    public bool Ok => ExitCode == 0;

    /// <value>The end of what it said, errors before output, on one line.</value>
    public string Said => Excerpt(string.IsNullOrWhiteSpace(Errors) ? Output : Errors);

    /// <value>Why it failed: its trouble, or else its own words.</value>
    public Sentence Reason => Trouble ?? Sentence.Verbatim(Said);

    /// <value>The same with its exit status; null if it succeeded.</value>
    public Sentence? Failure => this switch
    {
        { Ok: true } => null,
        { Trouble: { } trouble } => trouble,
        { Said: "" } => $"exit status {ExitCode}",
        _ => $"exit status {ExitCode}: {Said}",
    };

    /// <summary>
    /// The end of a program's text on one line, without control characters: it goes into logs, terminals and the database.
    /// </summary>
    public static string Excerpt(string text)
    {
        var plain = string.Concat(text.Select(c => char.IsControl(c) ? ' ' : c));
        var said = string.Join(' ', plain.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        if (said.Length > LongestWord)
            said = "…" + said[^(char.IsLowSurrogate(said[^LongestWord]) ? LongestWord - 1 : LongestWord)..];
        return said;
    }
}
