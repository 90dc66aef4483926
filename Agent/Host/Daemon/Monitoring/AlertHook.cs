using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Monitoring;

/// <summary>
/// Runs <c>alerts.command</c> when the cluster's verdict changes, on a thread of its own. Of the nodes that hear each other, only one
/// does. It needs no quorum, because the loss of that is worth a message too. Safe from any thread.
/// </summary>
/// <param name="relay">Its own, because a client takes one caller at a time.</param>
internal sealed class AlertHook(StatePart state, MonitoredView cluster, RelayClient relay) : IDisposable
{
    public const string Verb = "alert-record";

    /// <summary>A command that works but always fails must not repeat its message for ever.</summary>
    private const int MostAttempts = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _end = new();
    private readonly ErrorGuard _guard = new("run the alert command", state.Log<AlertHook>());
    private readonly VerdictChanges _changes = new();
    private volatile AlertRecord _told = state.Host.State.ReadAlertRecord();
    private Worker? _worker;
    private int _failures;

    /// <summary>Directors come first, because a witness or a real server is less likely to have the program.</summary>
    public static string Sender(ClusterTopology topology, IReadOnlyList<string> together) => topology.Nodes
        .Where(node => together.Contains(node.Name, StringComparer.Ordinal))
        .OrderByDescending(node => topology.MayDirect(node.Name) && node.Name != topology.Quorum.Witness)
        .ThenByDescending(node => node.Priority).ThenBy(node => node.Name, StringComparer.Ordinal)
        .Select(node => node.Name).FirstOrDefault("");

    public void Follow(ClusterTopology topology)
    {
        lock (_lock)
        {
            if (_worker is null && topology.Alerts.Command is not null)
                (_worker = new("alert command")).PostAt(LeaseClock.Now + Interval, Poll);
        }
    }

    public RelayAnswer Answer() => new(new CommandResult(Ok: true)) { AlertRecord = _told };

    public void Dispose()
    {
        _end.Cancel();
        _worker?.Dispose();
        _end.Dispose();
    }

    private void Poll()
    {
        var pause = _guard.Run(Round, failed: _ => Interval);
        _worker!.PostAt(LeaseClock.Now + pause, Poll);
    }

    /// <returns>The time until the next round.</returns>
    private TimeSpan Round()
    {
        if (state.Topology() is not { Alerts.Command: { } command } topology || state.Board.Latest is not { } own)
            return Interval;
        var peers = own.Peers.Where(peer => peer.Up).Select(peer => peer.Node).ToList();
        var sender = Sender(topology, [own.Node, .. peers]);
        var isSender = sender == own.Node;
        var answers = relay.Ask(peers.Where(peer => isSender || peer == sender), new(Guid.Empty, Verb));
        Remember(answers.Values.Aggregate(_told, (newest, answer) => newest.OrNewer(answer.AlertRecord)));
        if (isSender && cluster.Read() is { } view)
            return Tell(command, view);
        _changes.Reset();
        return Interval;
    }

    private TimeSpan Tell(IReadOnlyList<string> command, ClusterView view)
    {
        var present = VerdictChanges.KeysOf(view.Problems);
        var change = _changes.Compare(_told.Problems, present, LeaseClock.Now);
        if (change == VerdictChange.None)
            return Interval;

        var failure = UserCommand.Run(Call(command, view, change), user: null, Timeout, _end.Token).Failure;
        if (failure is not null)
        {
            state.Events.Emit(EventKind.NotifyFailed, EventSeverity.Warning,
                ("group", view.Status.Topology.Name), ("hook", "alert"), ("program", command[0]), ("reason", Sentence.Text(failure)));
            _failures++;
            if (_failures < MostAttempts)
                return RetryAfter;
        }

        _failures = 0;
        _changes.Reset();
        Remember(new AlertRecord(_told.Sequence + 1, present));
        return Interval;
    }

    private ProgramCall Call(IReadOnlyList<string> command, ClusterView view, VerdictChange change) => new([.. command])
    {
        LeavesDaemon = true,
        Environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["CLUSTERPORTAL_NODE"] = state.Node,
            ["CLUSTERPORTAL_CLUSTER"] = view.Status.Topology.Name,
            ["CLUSTERPORTAL_EVENT"] = change.ToString().ToLowerInvariant(),

            // The verdict may quote a program, and a script may put it into a mail header.
            ["CLUSTERPORTAL_VERDICT"] = string.Concat(ProblemText.Verdict(view).Select(c => char.IsControl(c) ? ' ' : c)),
        },
    };

    private void Remember(AlertRecord record)
    {
        if (ReferenceEquals(record, _told))
            return;
        _told = record;
        try
        {
            state.Host.State.WriteAlertRecord(record);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The other members have the record too.
        }
    }
}
