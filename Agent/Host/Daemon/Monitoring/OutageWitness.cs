using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Daemon.Monitoring;

/// <summary>
/// Follows the outages that the status shows, while a test of this node fails. Without a portal, it records them as a portal would. It
/// tells an outage when that is over, so that no crash leaves one open.
/// </summary>
/// <param name="repeatTests">Gets a group whose clients are back. Its tests have backed off, and would fail for up to 30 s more.</param>
internal sealed class OutageWitness(StatePart state, MonitoredView cluster, Action<string> repeatTests) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>A firewall may fail a test for good, and each look asks all members.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly ErrorGuard _guard = new("record an outage", state.Log<OutageWitness>());
    private readonly StatusOutages _outages = new();

    /// <summary>The data of the first and the latest fact of each outage that lasts.</summary>
    private readonly Dictionary<SignalKey, List<Dictionary<string, string>>> _untold = [];
    private Worker? _worker;
    private volatile bool _isBusy;

    /// <summary>A test that has worked on this node fails, or its clients get no answer. Safe from any thread.</summary>
    public void Wake()
    {
        lock (_lock)
        {
            if (_isBusy || state.Board.Latest is null)
                return;
            _isBusy = true;
            _worker ??= new("outages");
            _worker.Post(Tick);
        }
    }

    public void Dispose() => _worker?.Dispose();

    private void Tick()
    {
        if (_guard.Run(Look, failed: _ => false))
            _worker!.PostAt(LeaseClock.Now + Interval, Tick);
        else
            _worker!.PostAt(LeaseClock.Now + Rest, () => _isBusy = false);
    }

    /// <returns>An outage lasts.</returns>
    private bool Look()
    {
        if (cluster.Read() is not { } view)
            return false;

        // A node without quorum may be the only one that is cut off.
        var witnessed = view.Clients.Where(one => view.HasQuorum && one.Seen.State == ServedState.NotServed)
            .Where(one => one.Seen.FailsFor.Contains(state.Node, StringComparer.Ordinal));
        var begun = _untold.Keys.ToDictionary(key => key, _ => SignalValue.Bad);
        var now = state.Host.Time.GetUtcNow();
        var reading = state.Signals.ReadingAt(LeaseClock.Now);
        foreach (var fact in _outages.Look(view, [.. witnessed], begun, now))
        {
            var group = view.Clients.FirstOrDefault(one => Subjects.Of(one.Subject) == fact.Key.Subject)?.Seen.Group ?? "";
            Take(fact, (fact with { IsOneSided = view.OwnerOf(group) is null }).Particulars(reading, now));
            if (fact.Value == SignalValue.Good)
                repeatTests(group);
        }

        return !_outages.IsIdle;
    }

    private void Take(StatusFact fact, Dictionary<string, string> data)
    {
        _untold.Remove(fact.Key, out var earlier);
        earlier ??= [];
        if (fact.Value == SignalValue.Bad)
        {
            _untold[fact.Key] = [.. earlier.Take(1), data];
            return;
        }

        if (!state.Memory.IsStandalone)
            return;
        foreach (var one in earlier.Append(data))
        {
            foreach (var (name, value) in state.Signals.Stamp(LeaseClock.Now))
                one[name] = value;
            state.Events.Emit(EventKind.SignalChanged, EventSeverity.Debug, one);
        }
    }
}
