using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Alerting;

/// <summary>
/// Sends the agents' alerts, on a thread of its own. Of the nodes that hear each other only one does, and the others copy its record.
/// It needs no quorum, because the loss of that is worth a message too. Safe from any thread.
/// </summary>
internal sealed class AlertDuty : IReportSource, IDisposable
{
    public const string RecordVerb = "alert-record";
    public const string TestVerb = "test-alert";

    private static readonly TimeSpan BusyInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly StatePart _state;
    private readonly MonitoredView _cluster;
    private readonly Members _members;
    private readonly ErrorGuard _guard;
    private readonly KeptAlerts _kept;
    private readonly AlertDispatch _dispatch;
    private Worker? _worker;

    /// <summary>Null: another node sends the alerts.</summary>
    private volatile MemberAlerts? _alerts;
    private volatile bool _isWoken;
    private Instant _nextRound = Instant.Past;
    private Instant _nextRepeat = Instant.Past;

    /// <param name="members">Its own, because a relay client takes one caller at a time.</param>
    public AlertDuty(StatePart state, MonitoredView cluster, Members members)
    {
        _state = state;
        _cluster = cluster;
        _members = members;
        _guard = new("send alerts", state.Log<AlertDuty>());
        _kept = new(state);
        _dispatch = new(members, state.Host.Time);
        Courier = new(state, _kept);
    }

    public AlertCourier Courier { get; }

    /// <summary>The first one sends the alerts. A witness or real server may lack the program, so they come last.</summary>
    public static List<string> InTurn(ClusterTopology topology, IReadOnlyList<string> together) =>
    [
        .. topology.Nodes.Where(node => together.Contains(node.Name, StringComparer.Ordinal))
            .OrderByDescending(node => topology.MayDirect(node.Name) && node.Name != topology.Quorum.Witness)
            .ThenByDescending(node => node.Priority).ThenBy(node => node.Name, StringComparer.Ordinal).Select(node => node.Name),
    ];

    public void Follow(ClusterTopology topology)
    {
        lock (_lock)
        {
            if (_worker is null && RecipientsOf(topology).Count > 0)
                (_worker = new("alerts")).PostAt(LeaseClock.Now + BusyInterval, Tick);
        }

        _isWoken = true;
    }

    /// <summary>The command's step is the stamp of the other node's record. After a change, the command has that record too.</summary>
    public RelayAnswer Record(AgentCommand command)
    {
        if (command.Alert is { } json)
            _kept.Merge(JsonSerializer.Deserialize(json, StateJson.Default.AlertRecord));
        return new(new CommandResult(Ok: true)) { AlertRecord = command.Step == StampOf(_kept.Record) ? null : _kept.Record };
    }

    /// <summary>Only for the node that sends the alerts. The command's target is the user.</summary>
    public RelayAnswer QueueTest(AgentCommand command)
    {
        if (_state.Topology() is not { } topology || Together(topology).FirstOrDefault() != _state.Node)
            return new(new CommandResult(Ok: false, $"{_state.Node} does not send the alerts now. Try again."));
        var now = _state.Host.Time.GetUtcNow();
        var test = Notice.OfTest(topology.Name, Sentence.Text($"Test alert from ClusterPortal, sent by {command.Target}."), now);
        _kept.Edit(record => record.AllDue().Queue(RecipientsOf(topology), [test], test.Summary, now));
        _isWoken = true;
        return new(new CommandResult(Ok: true)) { AlertRecord = _kept.Record };
    }

    public NodeReport AddTo(NodeReport report)
    {
        if (_alerts is null || _kept.Record.Undelivered().ToList() is not [_, ..] undelivered)
            return report;
        var warnings = undelivered.Select(last => NodeWarning.Of(NodeWarning.AlertUndelivered, $"{last.Recipient}: {last.Error}"));
        return report with { Warnings = [.. report.Warnings, .. warnings] };
    }

    public void Dispose()
    {
        _worker?.Dispose();
        Courier.Dispose();
    }

    private static string StampOf(AlertRecord record) => FormattableString.Invariant($"{record.Sequence} {record.Stamp}");

    private List<Addressee> RecipientsOf(ClusterTopology topology) => Addressee.Of(topology, hasPortal: !_state.Memory.IsStandalone);

    /// <summary>In their turns. Empty while this node is no member.</summary>
    private List<string> Together(ClusterTopology topology) => _state.Board.Latest is { } own
        ? InTurn(topology, [own.Node, .. own.Peers.Where(peer => peer.Up).Select(peer => peer.Node)])
        : [];

    private void Tick()
    {
        var began = LeaseClock.Now;
        if (_isWoken || began >= _nextRound)
        {
            _isWoken = false;
            _nextRound = _guard.Run(Round, failed: _ => false) ? began : began + IdleInterval;
        }

        _worker!.PostAt(began + BusyInterval, Tick);
    }

    /// <returns>Something is under way, so the next round must follow in a second.</returns>
    private bool Round()
    {
        var topology = _state.Topology()!;
        var recipients = RecipientsOf(topology);
        var together = recipients.Count > 0 ? Together(topology) : [];
        var isSender = together.FirstOrDefault() == _state.Node;
        if (recipients.Count == 0)
            _kept.Edit(Emptied);
        Exchange(isSender ? together[1..] : [.. together.Take(1)], changed: null);
        if (!isSender || _cluster.Read() is not { } view)
        {
            _alerts = null;
            return false;
        }

        var before = _kept.Record;
        var alerts = _alerts ??= new(new(_members.Facts));
        _kept.Edit(record => record.OnlyFor(recipients));
        if (alerts.Look(view, _kept.Record) is { } news)
            _kept.Edit(record => With(news, record, recipients, view));
        Repeat(alerts, recipients, view);
        Deliver(together);
        if (!ReferenceEquals(before, _kept.Record))
            Exchange(together[1..], JsonSerializer.Serialize(_kept.Record, StateJson.Default.AlertRecord));
        return !alerts.IsIdle || _kept.Record.Due(_state.Host.Time.GetUtcNow() + IdleInterval).Any();
    }

    /// <summary>What happens while nobody wants alerts is not told to a later recipient.</summary>
    private static AlertRecord Emptied(AlertRecord record) => record.ToldMoves.Count == 0
        ? record
        : record.WithOpen([]) with { ToldMoves = AlertRecord.None.ToldMoves, Messages = [] };

    private static AlertRecord With(AlertNews news, AlertRecord record, List<Addressee> recipients, ClusterView view)
    {
        var told = record.WithOpen(news.Open) with { ToldMoves = news.ToldMoves };
        return news.Messages.Aggregate(told, (all, message) => all.Queue(recipients, message, ProblemText.Verdict(view), view.Status.At));
    }

    /// <param name="changed">The record, which the others need at once, or they would repeat a message if this node died.</param>
    private void Exchange(List<string> peers, string? changed)
    {
        if (peers.Count == 0)
            return;
        var question = new AgentCommand(Guid.Empty, RecordVerb) { Step = StampOf(_kept.Record), Alert = changed };
        foreach (var answer in _members.Answers(peers, question).Values)
            _kept.Merge(answer.AlertRecord);
    }

    private void Repeat(MemberAlerts alerts, List<Addressee> recipients, ClusterView view)
    {
        if (LeaseClock.Now < _nextRepeat)
            return;
        _nextRepeat = LeaseClock.Now + TimeSpan.FromSeconds(AlertPace.UsualRepeatSeconds);
        foreach (var to in recipients.Where(to => to.NeedsRepeats))
            _kept.Edit(record => record.QueueRepeat(to, alerts.Firing(view.Status.Cluster.Name, record), view.Status.At));
    }

    private void Deliver(List<string> couriers)
    {
        foreach (var message in _kept.Record.Due(_state.Host.Time.GetUtcNow()))
        {
            if (_dispatch.Advance(message, couriers) is { } attempted)
                _kept.Edit(record => record.After(attempted, _state.Node));
        }
    }
}
