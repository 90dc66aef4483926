using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Alerting;

/// <summary>
/// Makes one attempt from this node, for whichever node sends the alerts. It takes the URL or the command only from its own topology.
/// Safe from any thread.
/// </summary>
internal sealed class AlertCourier(StatePart state, KeptAlerts kept) : IDisposable
{
    public const string Verb = "send-alert";

    /// <summary>Linux takes no longer variable than 128 kB, and a character may have three bytes.</summary>
    private const int LongestText = 40_000;

    private static readonly TimeSpan LongestCommand = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestAnswer = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(3);

    /// <summary>A connection that takes longer has lost its first packet.</summary>
    private static readonly TimeSpan PromptConnection = TimeSpan.FromSeconds(1);

    /// <summary>When its network is back, a node hears the others and has their record within this time.</summary>
    private static readonly TimeSpan Rejoining = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _end = new();
    private readonly Lazy<WebhookSender> _webhooks = new(() => new(state.Host.Time));
    private readonly List<(Guid Id, Instant Began, Task Sending)> _attempts = [];

    /// <summary>What the alert command is told has happened. A summary counts as what it ends with.</summary>
    public static string EventOf(QueuedAlert message)
    {
        var last = message.Notices.Where(notice => notice.State != Notice.Event).Reverse()
            .DistinctBy(notice => notice.Id, StringComparer.Ordinal).ToList();
        if (last.Count == 0)
            return message.Notices[0].Kind;
        if (last.Exists(notice => notice.State == Notice.Firing))
            return "worsened";
        return message.LeavesProblems ? "improved" : "recovered";
    }

    /// <summary>The first question begins the attempt, and the same question again gets its state.</summary>
    public RelayAnswer Answer(AgentCommand command)
    {
        var sending = AttemptOf(command);
        var hasEnded = Task.WaitAny([sending], LongestAnswer) == 0;
        var failure = sending.Exception?.InnerException;
        var reason = (failure as AlertException)?.Reason ?? failure?.Message;
        var attempt = new AlertAttempt(hasEnded)
        {
            Error = sending.IsCanceled ? "the agent is stopping" : state.Memory.Redactor.Clean(reason),
            IsRefused = failure is AlertException { Refused: true },
        };
        return new(new CommandResult(Ok: true)) { AlertAttempt = attempt };
    }

    public void Dispose()
    {
        _end.Cancel();
        if (_webhooks.IsValueCreated)
            _webhooks.Value.Dispose();
        _end.Dispose();
    }

    private static string WithoutControls(string text, bool keepsLines) =>
        string.Concat(text.Take(LongestText).Select(c => char.IsControl(c) && !(keepsLines && c == '\n') ? ' ' : c));

    private Task AttemptOf(AgentCommand command)
    {
        lock (_lock)
        {
            _attempts.RemoveAll(old => LeaseClock.Now - old.Began > Remembered);
            if (_attempts.Find(known => known.Id == command.Id).Sending is { } running)
                return running;
            var sending = SendAsync(JsonSerializer.Deserialize(command.Alert ?? "", StateJson.Default.QueuedAlert)!);
            _attempts.Add((command.Id, LeaseClock.Now, sending));
            return sending;
        }
    }

    private Task SendAsync(QueuedAlert message)
    {
        if (state.Topology() is not { } topology || Addressee.Of(topology, hasPortal: false).Find(IsMeant) is not { } to)
            return Task.FromException(new AlertException($"{state.Node} does not have that recipient"));
        var (alert, end) = (Alert.Of(topology.Name, message.At, message.Notices), _end.Token);
        var confirm = ConfirmationOf(message);
        return to.Webhook is { } webhook
            ? Task.Run(() => _webhooks.Value.SendAsync(webhook.Address, alert, confirm, end), end)
            : Threads.Call("alert command", () => RunCommand(topology, message, alert, end));

        bool IsMeant(Addressee one) => one.Key == message.RecipientKey;
    }

    /// <summary>
    /// A node that was cut off has taken the others for lost, and reaches the recipient just as that ends. The others' record then
    /// replaces its own, and its message must not arrive.
    /// </summary>
    private Func<CancellationToken, Task> ConfirmationOf(QueuedAlert message)
    {
        var began = LeaseClock.Now;
        var wasKept = kept.Record.Has(message);
        var missesPeer = state.Board.Latest?.Peers.Any(peer => !peer.Up) == true;
        return async cancellationToken =>
        {
            var wasUnreachable = message.Attempts > 0 || LeaseClock.Now - began >= PromptConnection;
            if (missesPeer && wasUnreachable)
                await Task.Delay(Rejoining, cancellationToken);
            if (wasKept && !kept.Record.Has(message))
                throw new AlertException("the message is outdated");
        };
    }

    private void RunCommand(ClusterTopology topology, QueuedAlert message, Alert alert, CancellationToken end)
    {
        var command = topology.Alerts.Command!;
        var call = new ProgramCall([.. command])
        {
            LeavesDaemon = true,
            Environment = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["CLUSTERPORTAL_NODE"] = state.Node,
                ["CLUSTERPORTAL_CLUSTER"] = topology.Name,
                ["CLUSTERPORTAL_EVENT"] = EventOf(message),

                // The verdict may quote a program, and a script may put it into a mail header.
                ["CLUSTERPORTAL_VERDICT"] = WithoutControls(message.Verdict, keepsLines: false),
                ["CLUSTERPORTAL_MESSAGE"] = WithoutControls(alert.Text(), keepsLines: true),
            },
        };
        if (UserCommand.Run(call, user: null, LongestCommand, end).Failure is not { } failure)
            return;
        state.Events.Emit(EventKind.NotifyFailed, EventSeverity.Warning,
            ("group", topology.Name), ("hook", "alert"), ("program", command[0]), ("reason", Sentence.Text(failure)));

        // A command that works but always fails must not repeat its message for a day.
        throw new AlertException(failure.ToString()) { Refused = true };
    }
}
