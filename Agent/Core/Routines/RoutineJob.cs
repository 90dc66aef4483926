namespace ClusterPortal.Agent.Core.Routines;

/// <summary>Runs one routine on request. Requests that come while it runs cause one more run.</summary>
internal sealed class RoutineJob(IRoutineClock clock, Func<Routine> work)
{
    private bool _isDue;
    private bool _isRunning;

    public void Request()
    {
        _isDue = true;
        if (!_isRunning)
            _ = Run();
    }

    private async Routine Run()
    {
        _isRunning = true;
        while (_isDue)
        {
            await clock.Delay(TimeSpan.Zero);
            _isDue = false;
            await work();
        }

        _isRunning = false;
    }
}
