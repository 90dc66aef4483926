using System.Text.Json;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>
/// Evaluates the conditions of every group that this node may run, declared and built in, and gives the core their sum whenever it
/// changes. A check that several groups share runs once. Safe from any thread.
/// </summary>
/// <param name="tell">Called in the order of the changes.</param>
public sealed class ConditionWatch(string node, IKernel kernel, HostNeeds needs, EventLog events,
    TimeProvider time, Action<ConditionsChanged> tell)
    : IDisposable
{
    /// <summary>For what no link event announces: the node's own addresses, and ip_vs.</summary>
    private static readonly TimeSpan HostInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Worker _worker = new("conditions");
    private readonly CancellationTokenSource _end = new();
    private Dictionary<string, ConditionMonitor> _monitors = new(StringComparer.Ordinal);
    private List<(string Group, NodeCondition Condition, ConditionMonitor Monitor)> _tracked = [];
    private ClusterTopology? _topology;
    private IReadOnlyList<Group> _groups = [];
    private IReadOnlyList<ConditionReport> _host = [];
    private IReadOnlyDictionary<string, Eligibility>? _told;
    private volatile IReadOnlyList<ConditionReport> _reports = [];
    private int _linkChanged;

    public IReadOnlyList<ConditionReport> Reports => _reports;

    /// <value>More built-in conditions: the groups that must wait until this node is unfenced, or has attributes.</value>
    public Func<ClusterTopology, IReadOnlyList<Group>, IReadOnlyList<ConditionReport>> Access { get; init; } = (_, _) => [];

    /// <value>More built-in conditions: the groups whose traffic this node cannot attract or forward.</value>
    internal Func<ClusterTopology, IReadOnlyList<Group>, IEnumerable<ConditionReport>> Delivery { get; init; } = (_, _) => [];

    /// <value>Null: no facts are told.</value>
    internal ConditionSignals? Signals { get; init; }

    internal GroupOverloads Overloads { get; init; } = new(runs: _ => false, answersClients: _ => false);

    /// <value>By the name of a promotable clone.</value>
    public Func<string, CopyRating> Rating { get; init; } = _ => new(Score: null, []);

    /// <summary>Tells the core of a changed built-in condition before it returns.</summary>
    public void LookNow()
    {
        lock (_lock)
        {
            if (_topology is not null)
                LookAtHost();
        }
    }

    /// <summary>
    /// Tells the core before it returns, so that it knows of new conditions no later than of the revision that declares them.
    /// </summary>
    /// <param name="running">Groups that the previous process has handed over: one failed check must not move them sooner than
    /// before.</param>
    public void Follow(ClusterTopology topology, IReadOnlyCollection<string> running)
    {
        lock (_lock)
        {
            var first = _topology is null;
            _topology = topology;
            _groups = [.. topology.Groups.Where(group => !group.Disabled && Planner.IsCandidate(topology, group, node))];
            Track(running);
            Overloads.Follow(topology);
            Signals?.Follow(topology, _tracked, LeaseClock.Now);
            LookAtHost();
            if (!first)
                return;
        }

        _worker.PostAt(LeaseClock.Now + HostInterval, LookAgain);
        _ = Threads.Start("condition links", WatchLinks);
    }

    /// <summary>Like <see cref="LookNow"/>, for a thread that must not wait.</summary>
    public void LookSoon() => LinkChanged();

    public void Dispose()
    {
        _end.Cancel();
        _worker.Dispose();
        lock (_lock)
        {
            foreach (var monitor in _monitors.Values)
                monitor.Dispose();
        }
    }

    private void Track(IReadOnlyCollection<string> running)
    {
        var before =
            _tracked.ToLookup(tracked => (tracked.Group, tracked.Condition.Name, tracked.Condition.GetType()), tracked => tracked.Monitor);
        var monitors = new Dictionary<string, ConditionMonitor>(StringComparer.Ordinal);
        _tracked = [];
        foreach (var group in _groups.OrderByDescending(group => running.Contains(group.Name, StringComparer.Ordinal)))
        {
            foreach (var condition in GroupConditions.Of(group)
                .Where(c => c.Nodes.Count == 0 || c.Nodes.Contains(node, StringComparer.Ordinal)))
            {
                var check = JsonSerializer.Serialize(condition with { Name = "", Weight = 0, Reverse = false, Nodes = [] },
                    ContractJson.Default.NodeCondition);
                if (!monitors.TryGetValue(check, out var monitor) && !_monitors.Remove(check, out monitor))
                {
                    var assumed = before[(group.Name, condition.Name, condition.GetType())].FirstOrDefault()?.Verdict
                        ?? Assumed(condition, running.Contains(group.Name, StringComparer.Ordinal));
                    monitor = new ConditionMonitor(condition, assumed, kernel, Changed);
                }

                _tracked.Add((group.Name, condition, monitors[check] = monitor));
            }
        }

        foreach (var unused in _monitors.Values)
            unused.Dispose();
        _monitors = monitors;
    }

    private static Reading? Assumed(NodeCondition condition, bool running) =>
        running ? (condition.Weight == 0 ? new Reading(!condition.Reverse, $"") : null) // a running group tells nothing of a weighted one
        : condition.InitFail ? new Reading(Passes: false, $"starts as failing (initFail)") : null;

    private void Changed()
    {
        lock (_lock)
            Publish();
    }

    private void LookAgain()
    {
        lock (_lock)
            LookAtHost();
        _worker.PostAt(LeaseClock.Now + HostInterval, LookAgain);
    }

    private void LookAtHost()
    {
        _host =
        [
            .. needs.Look(_groups, LeaseClock.Now), .. PromotionScores.Of(_groups, Rating), .. Access(_topology!, _groups),
            .. Delivery(_topology!, _groups),
        ];
        Publish();
    }

    private void WatchLinks()
    {
        do
        {
            try
            {
                kernel.Links.Watch(_ => LinkChanged(), _end.Token);
            }
            catch (Exception e) when (e is KernelException or ObjectDisposedException)
            {
                // The look at each interval goes on meanwhile.
            }
        }
        while (!_end.Token.WaitHandle.WaitOne(HostInterval));
    }

    // A burst of link events is one look.
    private void LinkChanged()
    {
        if (Interlocked.Exchange(ref _linkChanged, 1) != 0)
            return;
        _worker.Post(() =>
        {
            Volatile.Write(ref _linkChanged, 0);
            LookNow();
        });
    }

    /// <summary>A node whose check has begun to fail counts as settling, so that the coordinator can recognise a shared fault.</summary>
    private List<ConditionReport> Doubts() =>
    [
        .. from tracked in _tracked
           where tracked.Monitor.IsInDoubt && tracked.Condition.Weight == 0
           where _groups.Any(one => one.Name == tracked.Group && !one.OnEveryMember && SharedFault.MayPass(one))
           select ConditionEffect.Of(tracked.Group, tracked.Condition, verdict: null) with { State = ConditionState.Settling },
    ];

    private void Publish()
    {
        if (_end.IsCancellationRequested)
            return;
        Signals?.Sample(LeaseClock.Now);
        var doubts = Doubts(); // before the verdicts, so that a condition that fails meanwhile is in one of them
        var (declared, marks) = Overloads.Judge(_tracked.Select(t => (t.Group, t.Condition, t.Monitor.Verdict)), LeaseClock.Now);
        var reports = ConditionChanges.Follow(_reports, [.. declared, .. _host], time.GetUtcNow(), events);
        _reports = reports;
        var sums = Eligibility.Of(_topology!, [.. reports, .. doubts, .. marks]);
        if (_told is null || _told.Count != sums.Count || sums.Any(sum => _told.GetValueOrDefault(sum.Key) != sum.Value))
            tell(new ConditionsChanged(_told = sums));
    }
}
