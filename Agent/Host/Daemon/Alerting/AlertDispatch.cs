using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Alerting;

/// <summary>Has the members try a message in turn, because the node that sends the alerts may be the one that has lost its LAN.</summary>
internal sealed class AlertDispatch(Members members, TimeProvider time)
{
    /// <summary>The command is given up after a few attempts, and what it needs may take a while to return.</summary>
    private static readonly TimeSpan CommandPause = TimeSpan.FromMinutes(1);

    /// <summary>By the key of the recipient.</summary>
    private readonly Dictionary<string, Attempt> _running = new(StringComparer.Ordinal);

    /// <summary>By the key of the recipient: the first refusal of this round, or else its first failure.</summary>
    private readonly Dictionary<string, AlertAttempt> _failures = new(StringComparer.Ordinal);

    /// <summary>Begins an attempt, or asks how it is going.</summary>
    /// <param name="couriers">The nodes that may try, the first choice first.</param>
    /// <returns>The message with the attempt's result; null: the attempt goes on.</returns>
    public QueuedAlert? Advance(QueuedAlert message, IReadOnlyList<string> couriers)
    {
        var key = message.RecipientKey;
        var turn = message.Attempts % couriers.Count;
        if (!_running.TryGetValue(key, out var attempt) || attempt.Message != (message.Id, message.At))
            _running[key] = attempt = new(Guid.NewGuid(), couriers[turn], (message.Id, message.At));
        var result = Ask(attempt, message);
        if (!result.HasEnded)
            return null;
        _running.Remove(key);
        var tried = message with { Attempts = message.Attempts + 1 };
        if (result.Error is null)
            return tried with { State = AlertDelivery.Delivered, Error = null };
        if (turn == 0 || !_failures.TryGetValue(key, out var first) || (result.IsRefused && !first.IsRefused))
            _failures[key] = result;
        return Failed(tried, _failures[key], hasNextNode: turn + 1 < couriers.Count);
    }

    private AlertAttempt Ask(Attempt attempt, QueuedAlert message)
    {
        var question = new AgentCommand(attempt.Id, AlertCourier.Verb)
        {
            Alert = JsonSerializer.Serialize(message, StateJson.Default.QueuedAlert),
        };
        var answer = members.Answers([attempt.Node], question).GetValueOrDefault(attempt.Node);
        return answer?.AlertAttempt ?? new(HasEnded: true) { Error = answer?.Result.Error ?? $"{attempt.Node} does not answer" };
    }

    private QueuedAlert Failed(QueuedAlert tried, AlertAttempt failure, bool hasNextNode)
    {
        var (now, error) = (time.GetUtcNow(), failure.Error);
        if (AlertPace.RetryAfter(tried.Attempts, failure.IsRefused, now - tried.At) is not { } pause)
            return tried with { State = AlertDelivery.Failed, Error = error };
        if (hasNextNode)
            return tried;
        return tried with { Error = error, NextAttempt = now + (tried.RecipientKey == Addressee.Command ? CommandPause : pause) };
    }

    private sealed record Attempt(Guid Id, string Node, (long Id, DateTimeOffset At) Message);
}
