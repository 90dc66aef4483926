using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace ClusterPortal.Tests.Support;

/// <summary>
/// Waits for a condition, long enough for a busy machine. Each method throws a <see cref="TimeoutException"/> at its limit.
/// </summary>
public static class Wait
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <param name="what">The condition in words; by default its source.</param>
    public static void Until(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        Until(condition, () => NotSo(what));

    /// <param name="otherwise">Describes the state at the limit.</param>
    /// <param name="pauseMs">More where asking takes the processor from what is waited for.</param>
    public static void Until(Func<bool> condition, Func<string> otherwise, TimeSpan? patience = null, int pauseMs = 10)
    {
        for (var waiting = Stopwatch.StartNew(); !condition(); Thread.Sleep(pauseMs))
            ThrowIfOver(waiting, patience ?? Patience, otherwise);
    }

    public static Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        UntilAsync(() => Task.FromResult(condition()), () => NotSo(what), pauseMs: 10);

    public static Task UntilAsync(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        UntilAsync(condition, () => NotSo(what));

    public static async Task UntilAsync(Func<Task<bool>> condition, Func<string> otherwise, int pauseMs = 50)
    {
        for (var waiting = Stopwatch.StartNew(); !await condition(); await Task.Delay(pauseMs))
            ThrowIfOver(waiting, Patience, otherwise);
    }

    private static string NotSo(string what) => $"it is not so that {what}";

    private static void ThrowIfOver(Stopwatch waiting, TimeSpan patience, Func<string> otherwise)
    {
        if (waiting.Elapsed > patience)
            throw new TimeoutException($"after {patience.TotalSeconds} s {otherwise()}");
    }
}
