using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The last step of a change: waits until the nodes show whether service has survived it.</summary>
internal static class Confirmation
{
    public const string Waiting = "Waiting until the nodes confirm that service goes on. --no-wait skips this.";

    public static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <param name="seconds">The user's limit, if any.</param>
    /// <returns>With the problems that have appeared.</returns>
    public static async Task<(ServiceResult Result, List<string> Reasons)> AwaitAsync(
        ServiceWatch watch, Func<Task<ClusterStatus>> read, int? seconds, TimeProvider time, CancellationToken cancel)
    {
        for (var (began, hasSaid) = (time.GetTimestamp(), false); ; await Task.Delay(Interval, time, cancel))
        {
            var (now, age) = (ClusterView.Of(await read()), time.GetElapsedTime(began));
            if (watch.Next(now, age) is { } result)
                return (result, [.. watch.Reasons(now)]);
            if (age.TotalSeconds >= seconds)
                throw TimedOut(seconds.Value, watch.Reasons(now));
            if (!hasSaid && (hasSaid = age > QuietFor))
                Terminal.Progress(Waiting);
        }
    }

    public static CliException TimedOut(int seconds, IEnumerable<string> reasons) =>
        new(ExitCode.TimedOut, $"After {seconds} s, service is not confirmed. The change stays in force.") { Details = [.. reasons] };

    public static string Line(ServiceResult result) => result switch
    {
        ServiceResult.Confirmed => "The nodes confirm that service goes on.",
        ServiceResult.Unknown => "Note: Not every node has confirmed that service goes on. See status.",
        _ => "A service has stopped or fails its test, which the plan did not announce.",
    };
}
