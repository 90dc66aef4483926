namespace ClusterPortal.Agent.Core.Routines;

/// <summary>Runs routines one after another, in the order of their arrival.</summary>
public sealed class RoutineQueue(IRoutineClock clock)
{
    private Routine? _last;

    public async Routine<T> Run<T>(Func<Routine<T>> work)
    {
        var (before, own) = (_last, _last = new());
        if (before is not null)
            await before;
        var result = await work();
        clock.After(TimeSpan.Zero, own.Complete); // the caller gets its result first
        return result;
    }
}
