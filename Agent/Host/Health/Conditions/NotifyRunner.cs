using System.Collections.Concurrent;
using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>Runs notify hooks, with one queue for each group. Safe from any thread.</summary>
/// <param name="conditions">For the score that a hook is told.</param>
/// <param name="records">The beginning of the paths of the files that name running hooks.</param>
internal sealed class NotifyRunner(string node, Func<ClusterTopology?> topology,
    Func<IReadOnlyList<ConditionReport>> conditions, EventLog events, string records)
    : IDisposable
{
    /// <summary>A hook that still waits when the agent ends is lost. This covers two hung hooks before it, within systemd's 30 s.</summary>
    private static readonly TimeSpan LongestBacklog = TimeSpan.FromSeconds(23);

    private readonly ConcurrentDictionary<string, HookQueue> _queues = new(StringComparer.Ordinal);
    private readonly Worker _worker = new("notify");
    private bool _flushed;

    /// <value>How long a hook may hold up the hooks of a later transition.</value>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Returns at once, so the heartbeat loop may call it.</summary>
    public void Run(NotifyGroup notify) =>
        _worker.Post(() => Queue(notify.Group, hook => hook.On == notify.Transition && !(notify.SkipsAwaited && hook.WaitMs is not null)));

    /// <summary>Runs the hooks that a start waits for, and calls back once. A hook that is late runs on. Returns at once.</summary>
    public void Await(string group, TimeSpan longest, Action done) => _worker.Post(() =>
    {
        List<NotifyHook> open = [];
        open.AddRange(Queue(group, hook => hook.WaitMs is not null, ended: () => _worker.Post(OneEnded)));
        if (open.Count == 0)
            done();
        else
            _worker.PostAt(LeaseClock.Now + longest, GiveUp);

        void OneEnded()
        {
            if (open is [var first, ..] && open.Remove(first) && open.Count == 0)
                done();
        }

        void GiveUp()
        {
            if (open is not [var late, ..])
                return;
            open.Clear();
            done();
            Failed(group, late, $"not finished after {longest.TotalMilliseconds:0} ms, so the group no longer waits for it");
        }
    });

    /// <summary>Runs the shutdown hooks, and waits this long once the last hook has started. It may then run on by itself.</summary>
    public void Shutdown(TimeSpan longest)
    {
        _worker.Post(() =>
        {
            foreach (var group in topology()?.Groups ?? [])
                Queue(group.Name, hook => hook.On == NotifyEvent.Shutdown);
        });
        Flush();
        HookQueue.WaitUntil(() => _queues.Values.All(queue => queue.Idle), longest);
    }

    public void Dispose()
    {
        Flush();
        _worker.Dispose();
    }

    private static string Word(NotifyEvent on) => on.ToString().ToLowerInvariant();

    private void Flush()
    {
        if (_flushed)
            return;
        _flushed = true;
        var queued = new TaskCompletionSource();
        _worker.Post(queued.SetResult);
        if (queued.Task.Wait(LongestBacklog))
            HookQueue.WaitUntil(() => _queues.Values.All(queue => queue.AllStarted), LongestBacklog);
    }

    private List<NotifyHook> Queue(string name, Func<NotifyHook, bool> isDue, Action? ended = null)
    {
        if (topology() is not { } cluster || cluster.Groups.FirstOrDefault(g => g.Name == name) is not { Notify: { } hooks } group
            || !Planner.IsCandidate(cluster, group, node))
            return [];
        var score = group.ScoreOf(node, conditions().Where(c => c.Group == name).Sum(c => (long)c.Weight));
        var due = hooks.Where(hook => isDue(hook) && hook.RunsOn(node)).ToList();
        _queues.GetOrAdd(name, NewQueue).Add(due.Select(h => (h, Call(name, h, score.ToString(CultureInfo.InvariantCulture)))), ended);
        return due;
    }

    private HookQueue NewQueue(string group) => new(new HookProcess(records, group), Grace, (hook, reason) => Failed(group, hook, reason));

    private void Failed(string group, NotifyHook hook, Sentence reason) => events.Emit(EventKind.NotifyFailed, EventSeverity.Warning,
        ("group", group), ("hook", Word(hook.On)), ("program", hook.Command[0]), ("reason", Sentence.Text(reason)));

    private ProgramCall Call(string group, NotifyHook hook, string score) =>
        new([.. hook.Command.Select(word => word == NotifyHook.Score ? score : word)])
        {
            LeavesDaemon = true,
            Environment = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["CLUSTERPORTAL_NODE"] = node,
                ["CLUSTERPORTAL_GROUP"] = group,
                ["CLUSTERPORTAL_EVENT"] = Word(hook.On),
                ["CLUSTERPORTAL_SCORE"] = score,
            },
        };
}
