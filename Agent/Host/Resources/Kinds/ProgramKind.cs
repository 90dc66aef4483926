using ClusterPortal.Agent.Host.Programs;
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
    public Func<ProgramEnd, string>? Explain { get; init; }

    public bool StartsInBackground { get; init; } = true;

    public bool StartDidNothing { get; private set; }

    public IReadOnlyList<string> StartSurvivors { get; private set; } = [];

    /// <value>The last start or stop exited without being killed.</value>
    public bool EndedByItself { get; private set; }

    public string? Start(TimeSpan longest)
    {
        var before = ProbeBeforeStart is { } probe ? Ask(probe, TimeSpan.Zero, CancellationToken.None) : null;
        if (StartsOnlyIfStopped && before is { Condition: ResourceCondition.Running })
            return null;
        var couldNotRun = before is { CannotRun: true };
        var refusal = Run("start", longest, out var end);
        StartSurvivors = end.Survivors;
        // In both LSB and OCF: invalid arguments, not implemented, no permission, not installed, not configured.
        StartDidNothing = end.Missing || (couldNotRun && end.ExitCode is >= 2 and <= 6);
        return refusal;
    }

    public string? Stop(TimeSpan longest, CancellationToken cancellation) => Run("stop", longest, out _, cancellation);

    public ResourceWord? Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (call(new ProgramTask("status", longest, interval)) is not { } status)
            return null;
        var end = ProgramRun.Run(status, longest, cancellation);
        return end switch
        {
            { Missing: true } => ResourceWord.NotInstalled($"{end.Trouble}"),
            { ExitCode: null } => ResourceWord.Unknown($"{status}: {WithOutput(end.Trouble!, end)}"),
            _ => read(end),
        };
    }

    private string? Run(string verb, TimeSpan longest, out ProgramEnd end, CancellationToken cancellation = default)
    {
        var program = call(new ProgramTask(verb, longest, TimeSpan.Zero))! with { LeavesDaemon = verb == "start" };
        end = ProgramRun.Run(program, longest, cancellation);
        EndedByItself = end.ExitCode is >= 0 and < 128;
        if (end.Ok)
            return null;
        return end.Trouble is { } trouble
            ? Sentence.Text($"{program}: {WithOutput(trouble, end)}")
            : Sentence.Text($"{program} ended with {Explain?.Invoke(end) ?? WithOutput(Sentence.Text($"exit code {end.ExitCode}"), end)}");
    }

    private static string WithOutput(string what, ProgramEnd end) =>
        end.Said is { Length: > 0 } said ? Sentence.Text($"{what}: {said}") : what;
}
