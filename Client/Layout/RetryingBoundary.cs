using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;

namespace ClusterPortal.Client.Layout;

/// <summary>Draws a page again after an error, because nobody reloads a wall display. The pauses grow, as each error is logged.</summary>
public sealed class RetryingBoundary : ErrorBoundary, IDisposable
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private ITimer? _retry;
    private TimeSpan _pause;
    private DateTimeOffset _failedAt;

    [Inject]
    private TimeProvider Time { get; set; } = null!;

    public void Dispose() => _retry?.Dispose();

    protected override async Task OnErrorAsync(Exception exception)
    {
        var now = Time.GetUtcNow();
        var hasWorked = now - _failedAt > 2 * LongestPause;
        _pause = hasWorked ? FirstPause : TimeSpan.FromTicks(Math.Min(2 * _pause.Ticks, LongestPause.Ticks));
        _failedAt = now;
        if (_retry is null)
            _retry = Time.CreateTimer(state => _ = InvokeAsync(Recover), state: null, _pause, Timeout.InfiniteTimeSpan);
        else
            _retry.Change(_pause, Timeout.InfiniteTimeSpan);
        await base.OnErrorAsync(exception);
    }
}
