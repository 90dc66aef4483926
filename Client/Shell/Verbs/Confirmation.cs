using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>Whether service has survived a change, after one look.</summary>
/// <param name="Result">Null: it is too early to tell.</param>
/// <param name="Reasons">The problems that have appeared.</param>
internal sealed record ServiceVerdict(ServiceResult? Result, IReadOnlyList<string> Reasons)
{
    /// <value>The harm, and what has become of the change. It is null for a loss whose undo is still under way.</value>
    public string? Failure { get; init; }

    public bool IsFinal => Failure is not null || Result is ServiceResult.Confirmed or ServiceResult.Unknown;
}

/// <summary>Waits until the nodes show whether service has survived a change.</summary>
internal static class Confirmation
{
    public const string Loss = "A service has stopped, does not start or fails its test, which the plan did not announce.";

    /// <exception cref="CliException">The change has done harm, or the user's time is over.</exception>
    public static async Task<ServiceVerdict> AwaitAsync(Func<Task<ServiceVerdict>> judge, CommandWait wait)
    {
        var hasSaid = false;
        while (true)
        {
            var verdict = await wait.TryAsync(judge, "The change is saved. See status.") ?? new(Result: null, []);
            if (verdict.Failure is { } failure)
                throw new CliException(ExitCode.Failed, failure) { Details = verdict.Reasons };
            if (verdict.IsFinal)
                return verdict;
            if (wait.HasTimedOut && verdict.Result is null)
            {
                var message = $"After {wait.Seconds} s, service is not confirmed. Only the wait has ended, so see status.";
                throw new CliException(ExitCode.TimedOut, message) { Details = verdict.Reasons };
            }

            if (wait.IsLong && !hasSaid)
                Terminal.Progress("Waiting until the nodes confirm that service goes on. --no-wait skips this.");
            hasSaid |= wait.IsLong;
            await wait.PauseAsync();
        }
    }

    /// <summary>For a change that has done no harm.</summary>
    public static IEnumerable<string> Lines(ServiceVerdict verdict) => verdict.Reasons.Select(reason => "warning: " + reason)
        .Append(verdict.Result == ServiceResult.Confirmed
            ? "The nodes confirm that service goes on."
            : "Note: Not every node has confirmed that service goes on. See status.");
}
