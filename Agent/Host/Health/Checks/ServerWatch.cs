using System.Globalization;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>What is known of one real server of one service, for as long as it is declared so. How it is asked is the matter of those that derive from this.</summary>
/// <param name="target">Who is asked, and what.</param>
/// <param name="around">What all watches share.</param>
internal abstract class ServerWatch(CheckTarget target, CheckSurroundings around) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private CheckCounter _counter;
    private FailureRun _failures;
    private volatile bool _isGone;
    private CheckOutcome _last;
    private DateTimeOffset? _since;
    private DateTimeOffset? _at;
    private int? _certificateDays;
    private long _newestBegan = long.MinValue;
    private long? _passedAt;
    private long? _answersSince;
    private bool _presumedDown;
    private bool _hasHeir;
    private int? _weight;
    private NodeLoss? _loss;
    private volatile Withholding? _withheld;
    private DateTimeOffset? _withheldSince;
    private volatile LossInquiry? _inquiry;

    public CheckTarget Target => target;

    /// <value>Its node was just lost, and it has not answered since.</value>
    public bool InDoubt => _inquiry is { Pending: true };

    public bool FailsSelfTest => _withheld is { HasFailed: true };

    /// <value>It is down, and has been so for too long or too certainly to keep the clients that it has.</value>
    public bool IsGone => _isGone;

    /// <value>Whether the last attempt passed, whatever the counts make of that; null: there was none.</value>
    public bool? Answers
    {
        get
        {
            lock (_lock)
                return _counter == default ? null : _counter.FailuresInARow == 0;
        }
    }

    /// <value>How long the last attempt took; null: it failed, or there was none.</value>
    public TimeSpan? LastSuccessTook
    {
        get
        {
            lock (_lock)
                return _last.Ok ? _last.Took : null;
        }
    }

    /// <value>The time since its last good attempt began; null: there was none.</value>
    public TimeSpan? SincePassed
    {
        get
        {
            lock (_lock)
                return _passedAt is { } ticks ? around.Time.GetElapsedTime(0) - TimeSpan.FromTicks(ticks) : null;
        }
    }

    /// <value>Null: not known yet.</value>
    public bool? IsUp
    {
        get
        {
            lock (_lock)
                return _counter.IsUp;
        }
    }

    /// <value>What its last good check asked for; null: the declared weight.</value>
    public int? Weight
    {
        get
        {
            lock (_lock)
                return target.Check.DynamicWeight is true ? _weight : null;
        }
    }

    public CheckReport Report
    {
        get
        {
            lock (_lock)
            {
                var report = new CheckReport
                {
                    Service = target.Service,
                    RealServer = target.Name,
                    State = _counter.State,
                    Since = _since,
                    At = _at,
                    DurationMs = Math.Round(_last.Took.TotalMilliseconds, 2),
                    FailuresInARow = _counter.FailuresInARow,
                    Detail = Sentence.TextOrNull(_last.Detail) ?? "",
                    Said = _last.Ok || _last.Said is null or "" ? null : _last.Said,
                    CertificateBegins = _last.Certificate?.Begins,
                    CertificateEnds = _last.Certificate?.Ends,
                };
                return _withheld is { } reason && _counter.IsUp is true ? reason.ApplyTo(report, _withheldSince) : report;
            }
        }
    }

    protected CheckSurroundings Around => around;

    /// <value>The pause before the next attempt while it is failing but not out yet; null: the usual interval holds.</value>
    protected TimeSpan? RetryPause
    {
        get
        {
            lock (_lock)
                return _counter.State is CheckState.Failing && target.Check.RetryIntervalMs is { } pause
                    ? TimeSpan.FromMilliseconds(pause) : null;
        }
    }

    /// <summary>It has passed every attempt that ended since then, and the one before.</summary>
    public bool HasAnsweredSince(long ticks)
    {
        lock (_lock)
            return _answersSince <= ticks;
    }

    /// <inheritdoc cref="HealthMonitor.IsDecided"/>
    public bool IsDecided(long since)
    {
        lock (_lock)
        {
            return target.Check.Type is CheckType.On or CheckType.Off || _counter.IsUp is true
                || (_counter is { IsUp: false, SuccessesInARow: 0 } && _newestBegan >= since);
        }
    }

    /// <summary>Before it is asked: what was known of the server goes on being true until the next answer.</summary>
    public void Inherit(ServerWatch? before)
    {
        if (before is null)
            return;
        lock (before._lock)
        {
            (_counter, _last, _since, _at, _weight) = (before._counter, before._last, before._since, before._at, before._weight);
            _failures = before._failures;
            _passedAt = before._passedAt;
            _answersSince = before._answersSince;
            _isGone = before._isGone;
            _withheld = before._withheld;
            _withheldSince = before._withheldSince;
            before._hasHeir = true;
        }
    }

    /// <param name="reason">Null: its check alone decides.</param>
    public void Withhold(Withholding? reason)
    {
        var hadFailed = FailsSelfTest;
        CheckOutcome last;
        lock (_lock)
        {
            if (reason?.HasFailed != _withheld?.HasFailed)
                _withheldSince = around.Time.GetUtcNow();
            _withheld = reason;
            last = _last;
        }

        if (reason is { HasFailed: true } && !hadFailed)
            Tell(EventKind.CheckFailed, EventSeverity.Warning, reason.Detail);
        else if (reason is null && hadFailed && last.Ok)
            Tell(EventKind.CheckRecovered, EventSeverity.Info, last.Detail);
    }

    /// <summary>Asks it from now on: the first time at once.</summary>
    /// <param name="phase">From 0 to 1: where in the interval its later attempts lie.</param>
    public abstract void Start(double phase);

    /// <param name="loss">Null: its node is not lost, or no longer.</param>
    public void Suspect(NodeLoss? loss)
    {
        if (loss == _loss || target.Check.Type is CheckType.On or CheckType.Off)
            return;
        _loss = loss;
        var before = _inquiry;
        var wasInDoubt = InDoubt;
        _inquiry = new LossInquiry(this, loss, around);
        _ = before?.DisposeAsync().AsTask();
        _inquiry.Start();
        if (wasInDoubt)
            around.Changed(target.Service);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        if (_inquiry is { } inquiry)
            await inquiry.DisposeAsync();
    }

    /// <summary>One attempt with the check's own timeout, unless the server is marked for maintenance.</summary>
    public async Task<CheckOutcome> AttemptAsync(bool negotiate, CancellationToken cancellationToken)
    {
        if (MaintenanceMarker.Find(target) is { } marker)
        {
            var detail = Sentence.Verbatim("maintenance: " + marker);
            return new CheckOutcome(Ok: false, detail, TimeSpan.Zero) { Failure = TestFailure.Refused, Decisive = true };
        }

        var places = target.Check.Type == CheckType.Command ? around.Processes : around.Sockets;
        await places.WaitAsync(cancellationToken);
        try
        {
            return await CheckRunner.RunAsync(target, negotiate, around.Time, cancellationToken);
        }
        finally
        {
            places.Release();
        }
    }

    /// <summary>Takes it out while an attempt is still under way. One good answer undoes that, whatever the recovery count is.</summary>
    public void PresumeDown(Sentence detail, TimeSpan waited) =>
        Take(new CheckOutcome(Ok: false, detail, waited) { Decisive = true }, presumed: true);

    public void Take(CheckOutcome outcome) => Take(outcome, presumed: false);

    protected abstract ValueTask StopAsync();

    private void Take(CheckOutcome outcome, bool presumed)
    {
        // Without a result to keep, the server would stay unknown for ever, and raise no alarm.
        if (outcome.LacksProgram && IsUp is null)
            outcome = outcome with { Counts = true };
        var now = around.Time.GetUtcNow();
        var began = (around.Time.GetElapsedTime(0) - outcome.Took).Ticks;
        var mayGiveUp = !_isGone && IsConclusive(outcome, began) && MayGiveUpClients(outcome, began, presumed);
        CheckCounter before, after;
        bool reweighted, wasGone;
        lock (_lock)
        {
            // The heir knows nothing of a late answer, and would announce the same change again.
            if (_hasHeir)
                return;

            // Attempts overlap around the loss of a node. One that began while it was off must not time out after it has returned.
            if (!outcome.Ok && !outcome.Decisive && began < _newestBegan)
                return;
            _newestBegan = Math.Max(_newestBegan, began);
            _passedAt = outcome.Ok ? began : _passedAt;
            before = _counter;
            var (failures, successes) = (outcome.Decisive ? 1 : target.Check.FailureCount, _presumedDown ? 1 : target.Check.RecoveryCount);
            after = _counter = outcome.Counts ? before.Add(outcome.Ok, failures, successes) : before;
            if (outcome.Counts)
            {
                _failures = _failures.After(outcome, began);
                _answersSince = outcome.Ok ? _answersSince ?? began + outcome.Took.Ticks : null;
            }

            wasGone = _isGone;
            _isGone = after.IsUp is false && (wasGone || (mayGiveUp && _failures.IsConclusive));
            _presumedDown = presumed && (_presumedDown || before.IsUp is not false);
            reweighted = outcome.Ok && outcome.Weight != _weight;
            _weight = outcome.Ok ? outcome.Weight : _weight;
            if (after.State != before.State || _since is null)
                _since = now;
            _at = now;
            _last = outcome with
            {
                Detail = outcome.Detail.Equals(_last.Detail) ? _last.Detail : outcome.Detail,
                Said = outcome.Ok ? "" : outcome.Said,
            };
        }
        SayCertificate(outcome.Certificate, now);
        if (after.IsUp == before.IsUp && !reweighted && _isGone == wasGone)
            return;
        if (after.IsUp is false && before.IsUp is not false)
            Tell(EventKind.CheckFailed, EventSeverity.Warning, outcome.Detail);
        else if (after.IsUp is true && before.IsUp is false)
            Tell(EventKind.CheckRecovered, EventSeverity.Info, outcome.Detail);
        around.Changed(target.Service);
    }

    private bool IsConclusive(CheckOutcome outcome, long began)
    {
        lock (_lock)
            return outcome.Counts && _failures.After(outcome, began).IsConclusive;
    }

    /// <summary>
    /// Silence may be the network's, which the connections would survive. So they end only if the clients have somewhere to go: a server
    /// that was up before this attempt and has failed no check since or, after a full timeout, the fallback.
    /// </summary>
    private bool MayGiveUpClients(CheckOutcome failure, long began, bool presumed) =>
        failure.Failure != TestFailure.Unreachable || around.HasOthers(this, began) || (!presumed && around.HasFallback(target.Service));

    private void Tell(string kind, EventSeverity severity, Sentence detail) =>
        around.Events.Emit(kind, severity, ("service", target.Service), ("server", target.Name), ("detail", Sentence.Text(detail)));

    /// <summary>Once a day, while its end is near.</summary>
    private void SayCertificate(CertificateLife? certificate, DateTimeOffset now)
    {
        if (certificate is not { Ends: var end } life)
            return;
        var days = (int)Math.Floor((end - now).TotalDays);
        if (life.IsEnding(now) && (_certificateDays is null || days < _certificateDays))
            around.Events.Emit(EventKind.CertificateEnding, EventSeverity.Warning, ("service", target.Service), ("server", target.Name), ("days", days.ToString(CultureInfo.InvariantCulture)), ("ends", end.ToString("u", CultureInfo.InvariantCulture)));
        _certificateDays = life.IsEnding(now) ? days : null;
    }
}

/// <param name="Sockets">Places for attempts that open one.</param>
/// <param name="Processes">Places for attempts that start one.</param>
/// <param name="Changed">The verdict about a server of this service changed.</param>
/// <param name="HasOthers">Whether another server of the same service takes connections, and has answered since that time.</param>
/// <param name="HasFallback">Gets the name of a service.</param>
internal sealed record CheckSurroundings(
    EventLog Events, TimeProvider Time, SemaphoreSlim Sockets, SemaphoreSlim Processes, HostProbe Hosts, Action<string> Changed,
        Func<ServerWatch, long, bool> HasOthers, Func<string, bool> HasFallback);
