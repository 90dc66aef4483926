using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Makes this node an observer: on a thread of its own, it tests other nodes' VIPs and watches the clients of its own.</summary>
internal sealed partial class VipVerifier : IDisposable
{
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

    /// <value>Disposed with this. Null on a probe.</value>
    public TrafficWatch? Clients { get; init; }

    /// <value>Null: no facts are told.</value>
    public TestSignals? Signals { get; init; }

    /// <value>The heartbeat loop's latest report, which names each group's owner.</value>
    public Func<NodeReport?> Membership { get; init; } = () => null;

    /// <value>Called in each round.</value>
    public Func<IReadOnlyList<OwnerDoubt>> Doubts { get; init; } = () => [];

    /// <summary>Called in each round in which a test that has worked fails.</summary>
    public Action? TestFails { get; set; }

    /// <value>Readable from any thread.</value>
    public IReadOnlyList<VipObservation> Reports => IsAlive ? _reports : [];

    private bool IsAlive => LeaseClock.Now.Ticks - Volatile.Read(ref _publishedAt) < LongestPause.Ticks;

    /// <summary>The clients that are connected to the group's VIPs on this node get answers. Safe from any thread.</summary>
    public bool AnswersClients(string group) => IsAlive && Clients?.Answering.Contains(group, StringComparer.Ordinal) == true;

    public NodeReport AddTo(NodeReport report) => IsAlive
        ? report with { Observations = _reports, Traffic = Clients?.Traffic is [_, ..] seen ? seen : null, Routes = Clients?.Routes }
        : report with { Observations = [] };

    /// <summary>The group may have been repaired, so its tests run again at once.</summary>
    public void Repeat(string group) => _worker.Post(() =>
    {
        foreach (var vip in _tests.Vips.Where(vip => vip.Group == group))
            vip.Repeat(LeaseClock.Now);
    });

    /// <summary>The group's tests that a firewall may stop count for nothing until they are answered again.</summary>
    public void Dismiss(string group) => _worker.Post(() =>
    {
        foreach (var vip in _tests.Vips.Where(vip => vip.Group == group))
        {
            vip.Dismiss();
            Clients?.Forget(vip);
        }

        Publish();
    });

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
        Clients?.Dispose();
        _end.Dispose();
    }

    private void Round()
    {
        var next = LeaseClock.Now + Interval;
        try
        {
            var topology = _topology!;
            if (!ReferenceEquals(topology, _followed))
            {
                _tests.Follow(_followed = topology);
                Clients?.Follow(topology, _tests.Vips);
            }

            _tests.Follow(Doubts(), topology);
            var own = Membership();
            var owners = (own?.Groups ?? []).ToLookup(group => group.Group,
                group => group.State == GroupState.Started ? own!.Node : group.RunningPeer, StringComparer.Ordinal);
            _tests.Round(group => owners[group].FirstOrDefault(), Start);
            Publish();
            if (Clients?.Read(_tests.Vips, LeaseClock.Now) == true)
                _changed();
        }
#pragma warning disable CA1031 // a test of the service must never end the agent, and with it the service
        catch (Exception e)
#pragma warning restore CA1031
        {
            Clients?.Withdraw();
            if (e.Message != _lastError && !_end.IsCancellationRequested)
                LogFailure(_log, _lastError = e.Message);
        }

        _worker.PostAt(next, Round);
    }

    private void Start(RunningCheck check)
    {
        var (target, end) = (check.Target, _end.Token);
        _ = Task.Run(async () =>
        {
            var outcome = check.Doubt is { } doubt
                ? await Threads.Call("owner test", doubt.Test)
                : await CheckRunner.RunAsync(target, negotiate: true, TimeProvider.System, end);
            _worker.Post(() => Finish(check, outcome));
        }, end);
    }

    private void Finish(RunningCheck check, CheckOutcome outcome)
    {
        check.Finish(outcome, LeaseClock.Now, _tests.Grace);
        if (!_publishing)
            _worker.PostAt(LeaseClock.Now + Gathering, Publish);
        _publishing = true;
    }

    private void Publish()
    {
        var now = LeaseClock.Now;
        _publishing = false;
        Volatile.Write(ref _publishedAt, now.Ticks);
        Signals?.Sample(_tests.Vips, now);
        var hasChanged = _observations.Update(_tests.Vips, now);
        _reports = _observations.Entries;
        var isUnanswered = Clients?.Traffic.Any(port => port.Unanswered == true) == true;
        if (isUnanswered || _reports.Any(one => one is { State: ObservationState.Failed, Worked: true }))
            TestFails?.Invoke();
        if (!hasChanged)
            return;
        _worked.Keep(_tests.Known);
        _changed();
    }

    [LoggerMessage(LogLevel.Warning, "cannot test the VIPs as a client: {Reason}")]
    private static partial void LogFailure(ILogger log, string reason);
}
