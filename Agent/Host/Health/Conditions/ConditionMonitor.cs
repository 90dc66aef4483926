using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>Checks one condition at its interval, on a thread of its own: a script that hangs holds up no other.</summary>
internal sealed class ConditionMonitor : IDisposable
{
    private readonly CancellationTokenSource _end = new();
    private volatile Reading? _verdict;
    private volatile bool _isInDoubt;
    private volatile ResultChange? _decisive;
    private ResultChange? _run;
    private Instant? _lastBegan;

    /// <param name="changed">Called on the monitor's thread when <see cref="Verdict"/> or <see cref="IsInDoubt"/> is new.</param>
    public ConditionMonitor(NodeCondition condition, Reading? assumed, IKernel kernel, Action changed)
    {
        _verdict = assumed;
        var (probe, end) = (new ConditionProbe(condition, kernel), _end.Token);
        _ = Threads.Start("condition", () => Run(probe, condition, changed, end));
    }

    /// <value>Null: there is no result yet.</value>
    public Reading? Verdict => _verdict;

    /// <value>The last result contradicts the verdict, but has not been repeated often enough to change it.</value>
    public bool IsInDoubt => _isInDoubt;

    /// <value>Null: no check has confirmed or changed the verdict yet.</value>
    public ResultChange? Decisive => _decisive;

    /// <summary>Ends a script that is running, and does not wait for it.</summary>
    public void Dispose() => _end.Cancel();

    /// <summary>Without a verdict the first result decides, because a group waits for it.</summary>
    internal static CheckCounter Count(CheckCounter counter, NodeCondition condition, bool passes) =>
        counter.Add(passes, counter.IsUp is null ? 1 : condition.Fall, condition.Rise);

    private void Date(Reading result, Instant began, bool isInDoubt)
    {
        if (_run?.Result.Passes != result.Passes)
            _run = new(result, _lastBegan, LeaseClock.Now);
        _lastBegan = began;
        if (!isInDoubt && _decisive?.Result.Passes != result.Passes)
            _decisive = _run;
    }

    /// <summary>A check that could not be run changes only the verdict's words. As the first it fails, because a group waits.</summary>
    private static Reading Kept(Reading verdict, Reading unasked) => verdict with { Detail = $"it cannot be monitored: {unasked.Detail}" };

    private void Run(ConditionProbe probe, NodeCondition condition, Action changed, CancellationToken end)
    {
        var (counter, interval) = (new CheckCounter(_verdict?.Passes), TimeSpan.FromMilliseconds(condition.IntervalMs));
        for (var wait = TimeSpan.Zero; !end.WaitHandle.WaitOne(wait);)
        {
            var began = LeaseClock.Now;
            var next = began + interval;
            var result = probe.Read(end);
            var (verdict, isInDoubt) = result.IsUnasked && _verdict is { } last ? (Kept(last, result), false) : Take(result, began);
            if (!end.IsCancellationRequested && (_verdict != verdict || _isInDoubt != isInDoubt))
            {
                _verdict = verdict;
                _isInDoubt = isInDoubt;
                changed();
            }

            wait = next - LeaseClock.Now is { Ticks: > 0 } left ? left : TimeSpan.Zero;
        }

        (Reading? Verdict, bool IsInDoubt) Take(Reading result, Instant began)
        {
            counter = Count(counter, condition, result.Passes);
            var isInDoubt = counter.IsUp != result.Passes;
            Date(result, began, isInDoubt);
            return (isInDoubt ? _verdict : result, isInDoubt);
        }
    }
}
