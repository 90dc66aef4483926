using System.Collections.Concurrent;
using System.Diagnostics;

namespace ClusterPortal.Benchmarks.Probes;

/// <summary>Records when a processor runs not even a real-time thread, as when the hypervisor takes it away.</summary>
internal sealed class PauseWatch : IDisposable
{
    private const int ShortestMs = 4;

    private readonly ConcurrentQueue<(long EndedAt, double Ms)> _pauses = [];
    private readonly List<Thread> _threads;
    private volatile bool _ending;

    public PauseWatch()
    {
        _threads = [.. Enumerable.Range(0, Environment.ProcessorCount).Select(processor => new Thread(() => Watch(processor)))];
        _threads.ForEach(thread => thread.Start());
    }

    public double LongestMs(TimeSpan within) =>
        _pauses.Where(pause => Stopwatch.GetElapsedTime(pause.EndedAt) < within).Select(pause => pause.Ms).DefaultIfEmpty().Max();

    public void Dispose()
    {
        _ending = true;
        _threads.ForEach(thread => thread.Join());
    }

    private void Watch(int processor)
    {
        Tool.Run("taskset", "-pc", $"{processor}", Path.GetFileName(new DirectoryInfo("/proc/thread-self").LinkTarget!));
        OwnMachine.Pretend();
        while (!_ending)
        {
            var (began, collected) = (Stopwatch.GetTimestamp(), GC.GetTotalPauseDuration());
            Thread.Sleep(1);
            var late = Stopwatch.GetElapsedTime(began) - (GC.GetTotalPauseDuration() - collected);
            if (late.TotalMilliseconds - 1 is >= ShortestMs and var ms)
                _pauses.Enqueue((Stopwatch.GetTimestamp(), ms));
        }
    }
}
