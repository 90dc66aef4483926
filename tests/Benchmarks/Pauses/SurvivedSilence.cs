using System.Diagnostics;

namespace ClusterPortal.Benchmarks.Pauses;

/// <summary>Finds the longest silence after which no host has given up the VIP, or held it for a while beside its owner.</summary>
internal sealed class SurvivedSilence(Site site)
{
    private const int StepMs = 100;
    private const int TooLongMs = 6_400;
    private const int Tries = 5;

    /// <summary>A multiple of the agents' and keepalived's intervals. The tries begin at evenly spread moments of it.</summary>
    private const int CycleMs = 1_000;

    private readonly Stopwatch _clock = Stopwatch.StartNew();

    public double FindSeconds()
    {
        var survived = 0;
        var failed = TooLongMs;
        while (failed - survived > StepMs)
        {
            var middle = (survived + failed) / 2;
            if (Enumerable.Range(0, Tries).All(attempt => Survives(middle, attempt)))
                survived = middle;
            else
                failed = middle;
        }

        return survived / 1e3;
    }

    private bool Survives(int silenceMs, int attempt)
    {
        var sinceMoment = (_clock.ElapsedMilliseconds + (attempt * CycleMs / Tries)) % CycleMs;
        Thread.Sleep(TimeSpan.FromMilliseconds(CycleMs - sinceMoment));
        var removals = site.Removals;
        var cost = site.Suffer(network => network.Silence(silenceMs / 1e3));
        return cost is { IsOnlyTime: true } && site.Removals == removals;
    }
}
