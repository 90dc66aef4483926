using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>What may be asked of a program that stands for a resource.</summary>
/// <param name="Verb">start, stop, status.</param>
/// <param name="Interval">For status: how often.</param>
internal readonly record struct ProgramTask(string Verb, TimeSpan Longest, TimeSpan Interval);

/// <summary>A resource behind a program with a verb: systemctl, an init script, an OCF agent, a command.</summary>
/// <param name="call">The program for a task; null: it has none.</param>
/// <param name="read">What the end of the status program means; null: it has no status to give.</param>
internal sealed class ProgramKind(Func<ProgramTask, ProgramCall?> call, Func<ProgramEnd, ResourceWord?> read) : IResourceKind
{
    /// <value>
    /// Time for a status call before each start; null: none. It tells a start refused outright from one that failed half way.
    /// </value>
    public TimeSpan? ProbeBeforeStart { get; init; }

    /// <value>No start is run if that status call says that it runs.</value>
    public bool StartsOnlyIfStopped { get; init; }

    /// <value>What the end of a failed start or stop means, if there is more to say than its exit code and output.</value>
    public Func<ProgramEnd, Sentence>? Explain { get; init; }

    /// <value>The part of a program's output that tells why it has failed.</value>
    public Func<ProgramEnd, string> Reason { get; init; } = end => end.Said;

    /// <value>A second opinion on the word of a recurring monitor.</value>
    public Func<ResourceWord, ResourceWord> Review { get; init; } = word => word;

    public bool StartsInBackground { get; init; } = true;

    public ActionResult Start(TimeSpan longest) =>
        Start(longest, ProbeBeforeStart is { } probe ? Ask(probe, TimeSpan.Zero, CancellationToken.None) : null);

    public ActionResult StartStopped(TimeSpan longest) => StartsOnlyIfStopped ? Start(longest) : Start(longest, before: null);

    private ActionResult Start(TimeSpan longest, ResourceWord? before)
    {
        if (StartsOnlyIfStopped && before is { Condition: ResourceCondition.Running })
            return ActionResult.Done;
        var couldNotRun = before is { CannotRun: true };
        var result = Run("start", longest, out var end);
        // In both LSB and OCF: invalid arguments, not implemented, no permission, not installed, not configured.
        return result with { DidNothing = end.Missing || (couldNotRun && end.ExitCode is >= 2 and <= 6) };
    }

    public ActionResult Stop(TimeSpan longest, CancellationToken cancellation) => Run("stop", longest, out _, cancellation);

    public ResourceWord? Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (call(new ProgramTask("status", longest, interval)) is not { } status)
            return null;
        var end = ProgramRun.Run(status, longest, cancellation);
        var word = end switch
        {
            { Missing: true } => ResourceWord.NotInstalled(end.Reason),
            { WasPrevented: true } => ResourceWord.Unasked(end.Reason),
            { ExitCode: null } => ResourceWord.Unknown($"{status}: {WithOutput(end.Trouble!, end)}") with { HasTimedOut = true },
            _ => read(end),
        };
        return word is not null && interval > TimeSpan.Zero && !cancellation.IsCancellationRequested ? Review(word) : word;
    }

    private ActionResult Run(string verb, TimeSpan longest, out ProgramEnd end, CancellationToken cancellation = default)
    {
        var program = call(new ProgramTask(verb, longest, TimeSpan.Zero))! with { LeavesDaemon = verb == "start" };
        end = ProgramRun.Run(program, longest, cancellation);
        if (end.Ok)
            return ActionResult.Done;
        var why = end.Trouble is { } trouble
            ? (Sentence)$"{program}: {WithOutput(trouble, end)}"
            : $"{program} ended with {Explain?.Invoke(end) ?? WithOutput($"exit code {end.ExitCode}", end)}";
        return ActionResult.Failed(why) with { Survivors = end.Survivors };
    }

    private Sentence WithOutput(Sentence what, ProgramEnd end) =>
        Reason(end) is { Length: > 0 } said ? (Sentence)$"{what}: {said}" : what;
}
