using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Makes this node an observer: once a second, on a thread of its own, it tests the VIPs as a client would.</summary>
internal sealed partial class VipVerifier : IDisposable
{
    /// <summary>Attempts of one check. They overlap, so that a server that hangs is found as soon as one that refuses.</summary>
    private const int MostUnderWay = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The results of a thread that hangs are not reported.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    /// <summary>Results of checks that arrive close together make one report.</summary>
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(50);

    private readonly Worker _worker = new("client tests");
    private readonly CancellationTokenSource _end = new();
    private readonly IVipClient _client;
    private readonly WorkedTests _worked;
    private readonly VipTests _tests;
    private readonly Observations _observations;
    private readonly Action _changed;
    private readonly ILogger _log;
    private volatile ClusterTopology? _topology;
    private volatile IReadOnlyList<VipObservation> _reports = [];
    private ClusterTopology? _followed;
    private long _publishedAt;
    private bool _publishing;
    private string? _lastError;

    /// <param name="client">Disposed with this.</param>
    public VipVerifier(string node, IVipClient client, WorkedTests worked, TimeProvider time, Action changed, ILogger log)
    {
        (_client, _worked, _changed, _log, _observations) = (client, worked, changed, log, new(time));
        _tests = new(node, client, () => LeaseClock.Now, worked.Read());
    }

    /// <value>Readable from any thread.</value>
    public IReadOnlyList<VipObservation> Reports =>
        LeaseClock.Now.Ticks - Volatile.Read(ref _publishedAt) < LongestPause.Ticks ? _reports : [];

    /// <summary>The first call starts the tests. One call at a time.</summary>
    public void Follow(ClusterTopology topology)
    {
        var isFirst = _topology is null;
        _topology = topology;
        if (isFirst)
            _worker.Post(Round);
    }

    public void Dispose()
    {
        _end.Cancel();
        _client.Interrupt();
        _worker.Dispose();
        _client.Dispose();
        _end.Dispose();
    }

    private void Round()
    {
        var next = LeaseClock.Now + Interval;
        try
        {
            var topology = _topology!;
            if (!ReferenceEquals(topology, _followed))
                _tests.Follow(_followed = topology);
            _tests.Round(Start);
            Publish();
        }
#pragma warning disable CA1031 // a test of the service must never end the agent, and with it the service
        catch (Exception e)
#pragma warning restore CA1031
        {
            if (e.Message != _lastError && !_end.IsCancellationRequested)
                LogFailure(_log, _lastError = e.Message);
        }

        _worker.PostAt(next, Round);
    }

    private void Start(RunningCheck check, Instant began)
    {
        if (check.UnderWay > 0)
            check.Record.Expire(began, _tests.Grace);
        if (check.UnderWay == MostUnderWay)
            return;
        check.UnderWay++;
        var end = _end.Token;
        _ = Task.Run(async () =>
        {
            var outcome = await CheckRunner.RunAsync(check.Target, negotiate: true, TimeProvider.System, end);
            _worker.Post(() => Finish(check, began, outcome));
        }, end);
    }

    private void Finish(RunningCheck check, Instant began, CheckOutcome outcome)
    {
        check.UnderWay--;
        if (outcome.Counts)
            check.Record.Note(began, LeaseClock.Now, outcome.Ok ? null : outcome.Detail, _tests.Grace);
        else
            check.Record.Suspend(ObservationState.Unable, outcome.Detail);
        if (!_publishing)
            _worker.PostAt(LeaseClock.Now + Gathering, Publish);
        _publishing = true;
    }

    private void Publish()
    {
        var now = LeaseClock.Now;
        _publishing = false;
        Volatile.Write(ref _publishedAt, now.Ticks);
        var hasChanged = _observations.Update(_tests.Vips, now);
        _reports = _observations.Entries;
        if (!hasChanged)
            return;
        _worked.Keep(_tests.Vips);
        _changed();
    }

    [LoggerMessage(LogLevel.Warning, "cannot test the VIPs as a client: {Reason}")]
    private static partial void LogFailure(ILogger log, string reason);
}
