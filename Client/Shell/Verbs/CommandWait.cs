using System.Diagnostics;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The time that a command waits for its result. The wait outlasts a restart of the portal.</summary>
/// <param name="seconds">The user's limit, if any.</param>
internal sealed class CommandWait(int? seconds, CancellationToken cancel)
{
    public const string Skipped = "Note: The command has not waited for the result.";

    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestOutage = TimeSpan.FromMinutes(2);

    private readonly Stopwatch _age = Stopwatch.StartNew();
    private TimeSpan? _unansweredSince;

    public int? Seconds => seconds;

    public TimeSpan Elapsed => _age.Elapsed;

    public bool HasTimedOut => Elapsed.TotalSeconds >= seconds;

    /// <value>The user should be told what the command waits for.</value>
    public bool IsLong => Elapsed > QuietFor;

    public Task PauseAsync() => Task.Delay(Interval, cancel);

    /// <summary>Null: there was no answer this time.</summary>
    /// <param name="advice">For the user, if the answers do not return.</param>
    public async Task<T?> TryAsync<T>(Func<Task<T>> ask, string advice)
        where T : class
    {
        try
        {
            var answer = await ask();
            _unansweredSince = null;
            return answer;
        }
        catch (CliException e) when (e.IsTransient)
        {
            if (_unansweredSince is null)
                Terminal.Note($"The portal does not answer. Trying again for {LongestOutage.TotalSeconds} s.");
            _unansweredSince ??= Elapsed;
            return Elapsed - _unansweredSince <= LongestOutage ? null : throw new CliException(e.Code, e.Message) { Details = [advice] };
        }
    }
}
