using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Alerting;

/// <summary>The queue of messages in an <see cref="AlertRecord"/>. Each recipient gets its messages in order. Pure.</summary>
internal static class AlertOutbox
{
    /// <summary>Of each recipient, for <c>alerts</c> and to know a repeat.</summary>
    private const int MostFinished = 10;

    /// <summary>The message goes to each of the recipients, at once or in a summary of repeats.</summary>
    /// <param name="verdict">The first line of the status.</param>
    public static AlertRecord Queue(
        this AlertRecord record, IEnumerable<Addressee> recipients, IReadOnlyList<Notice> notices, string verdict, DateTimeOffset now)
    {
        var messages = record.Messages.ToList();
        foreach (var to in recipients)
        {
            var message = new QueuedAlert(NextId(messages), to.Key, to.Shown, now, notices)
            {
                Verdict = verdict,
                LeavesProblems = record.Problems.Count > 0,
            };
            Add(messages, message, mayWait: !to.NeedsRepeats);
        }

        return record with { Messages = messages };
    }

    /// <summary>Going through the queue, a repeat for Alertmanager never overtakes an alert's end.</summary>
    public static AlertRecord QueueRepeat(this AlertRecord record, Addressee to, IReadOnlyList<Notice> firing, DateTimeOffset now)
    {
        var earlier = record.Messages.Where(one => one.Repeats && one.RecipientKey == to.Key).ToList();
        if (firing.Count == 0 || earlier.Exists(IsPending))
            return record;
        var repeat = new QueuedAlert(NextId(record.Messages), to.Key, to.Shown, now, firing) { Repeats = true };
        return record with { Messages = [.. record.Messages.Except(earlier), repeat] };
    }

    /// <summary>For a test, which must not wait behind a retry.</summary>
    public static AlertRecord AllDue(this AlertRecord record) =>
        record with { Messages = [.. record.Messages.Select(one => one with { NextAttempt = null })] };

    /// <summary>The oldest waiting message of each recipient, if it is due by then.</summary>
    public static IEnumerable<QueuedAlert> Due(this AlertRecord record, DateTimeOffset at) =>
        record.Messages.Where(IsPending).DistinctBy(one => one.RecipientKey, StringComparer.Ordinal).Where(one => !Waits(one, at));

    public static bool Has(this AlertRecord record, QueuedAlert message) =>
        record.Messages.Any(one => (one.Id, one.At) == (message.Id, message.At));

    /// <summary>Nothing changes if another node's record has replaced the one that had the message.</summary>
    /// <param name="attempted">The message with the result of an attempt.</param>
    /// <param name="sender">The node that has had it sent.</param>
    public static AlertRecord After(this AlertRecord record, QueuedAlert attempted, string sender)
    {
        var messages = record.Messages.ToList();
        var place = messages.FindIndex(one => (one.Id, one.At) == (attempted.Id, attempted.At));
        if (place < 0)
            return record;
        messages[place] = attempted;
        var finished = messages.Where(one => one.RecipientKey == attempted.RecipientKey && !IsPending(one));
        record = record with { Messages = [.. messages.Except(finished.SkipLast(MostFinished))] };
        if (attempted.State != AlertDelivery.Delivered)
            return record;
        var senders = record.Senders.ToDictionary(StringComparer.Ordinal);
        senders[sender] = senders.GetValueOrDefault(sender) + 1;
        return record with { Sequence = record.Sequence + 1, Senders = senders };
    }

    /// <summary>Without the messages to recipients that have been removed.</summary>
    public static AlertRecord OnlyFor(this AlertRecord record, List<Addressee> recipients)
    {
        var kept = record.Messages.Where(one => recipients.Exists(to => to.Key == one.RecipientKey)).ToList();
        return kept.Count == record.Messages.Count ? record : record with { Messages = kept };
    }

    /// <summary>For each recipient: the last message that has kept failing, unless a later one has arrived.</summary>
    public static IEnumerable<AlertDelivery> Undelivered(this AlertRecord record) =>
        from ofOne in record.Messages.Reverse().GroupBy(one => one.RecipientKey, StringComparer.Ordinal)
        let unanswered = ofOne.TakeWhile(one => one.State != AlertDelivery.Delivered).Where(one => one.Error is not null)
        from failing in unanswered.Select(one => one.AsDelivery()).Where(one => one.KeepsFailing()).Take(1)
        select failing;

    private static bool IsPending(QueuedAlert message) => message.State == AlertDelivery.Pending;

    /// <summary>No wait is longer than that of a summary, unless the clock has been set back.</summary>
    private static bool Waits(QueuedAlert message, DateTimeOffset now) =>
        message.NextAttempt > now && message.NextAttempt <= now + AlertPace.Window;

    private static long NextId(IReadOnlyList<QueuedAlert> messages) => messages.Count == 0 ? 1 : messages[^1].Id + 1;

    private static void Add(List<QueuedAlert> messages, QueuedAlert message, bool mayWait)
    {
        var own = messages.FindAll(one => one.RecipientKey == message.RecipientKey && one.State != AlertDelivery.Failed);
        var summary = own.Find(one => IsPending(one) && one.Attempts == 0 && Waits(one, message.At));
        var earlier = own.Select(one => (one.At, one.Notices));
        var heldUntil = mayWait ? AlertPace.HeldUntil(message.Notices, summary?.Notices ?? [], earlier, message.At) : null;
        if (summary is not null && heldUntil is not null)
        {
            messages[messages.IndexOf(summary)] = summary with
            {
                Notices = [.. summary.Notices, .. message.Notices],
                Verdict = message.Verdict,
                LeavesProblems = message.LeavesProblems,
            };
            return;
        }

        if (summary is not null)
            messages[messages.IndexOf(summary)] = summary with { NextAttempt = null };
        if (own.FindAll(IsPending) is { Count: >= AlertPace.MostWaiting } waiting)
            messages.Remove(waiting[1]); // the first may be on its way
        messages.Add(message with { NextAttempt = heldUntil });
    }
}
