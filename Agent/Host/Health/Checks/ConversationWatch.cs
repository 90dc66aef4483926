using ClusterPortal.Agent.Host.Health.Checks.Protocols;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>A server that is talked to, pinged or asked by a program: one attempt after the other, on the thread pool.</summary>
internal sealed class ConversationWatch(CheckTarget target, CheckSurroundings around) : ServerWatch(target, around)
{
    /// <summary>Checks begin at so many moments of their interval. Waking the threads for each check costs as much as the check.</summary>
    private const int Slots = 32;

    private readonly CancellationTokenSource _end = new();
    private PeriodicTimer? _timer;
    private Task _running = Task.CompletedTask;

    public override void Start(double phase)
    {
        phase = Math.Ceiling(phase * Slots) / Slots;
        _timer = new PeriodicTimer(TimeSpan.FromMilliseconds(Math.Max(1, Target.Check.IntervalMs * phase)), Around.Time);
        _running = Task.Run(() => RunAsync(_timer));
    }

    protected override async ValueTask StopAsync()
    {
        await _end.CancelAsync();
        _timer?.Dispose();
        await _running;
        _end.Dispose();
    }

    private async Task RunAsync(PeriodicTimer timer)
    {
        try
        {
            for (var turn = 0L; ; turn++)
            {
                // Combined: so many connects, then one negotiate; the first attempt negotiates.
                Take(await AttemptAsync(negotiate: turn % (Target.Check.ConnectsPerNegotiate + 1) == 0, _end.Token));
                while (RetryPause is { } pause)
                {
                    await Task.Delay(pause, Around.Time, _end.Token);
                    Take(await AttemptAsync(negotiate: true, _end.Token));
                }

                // A tick that was missed, because the server hung, comes at once.
                if (!await timer.WaitForNextTickAsync())
                    return;
                if (turn == 0)
                    timer.Period = TimeSpan.FromMilliseconds(Target.Check.IntervalMs);
            }
        }
        catch (OperationCanceledException)
        {
            // It is checked no more.
        }
    }
}
