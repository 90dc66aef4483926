using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Words the cause of an outage, from its facts and from the move that belongs to it.</summary>
internal static class OutageCauses
{
    /// <summary>In an outage that certainly lasts this long, the status has found out more than the move that ends it can say.</summary>
    private const long LongMs = 3_000;

    /// <summary>A real server's check fails within this time of a probe's gap that it has caused.</summary>
    private const long CheckMicroseconds = 3_000_000;

    /// <param name="move">Null: no group has moved or restarted.</param>
    public static OutageCause Of(RecordedOutage outage, Arrival? move, string group, IReadOnlyList<ClusterEvent> history)
    {
        var loss = outage.Facts.FirstOrDefault(fact => fact is { Key.Signal: Signal.Holds, Value: not SignalValue.Good });
        if (loss is null || move?.Pause is not null || Standstill.Around(loss.Key.Node, loss.Order, history) is not { } standstill)
            return AsSeenFromOutside(outage, move, group, history);
        var told = Sentence.Text(standstill.Describe());
        var message = move is null ? told : Sentence.Text(Paragraph.Of([told, Of(move.Story).Message]));
        return new(EventKind.NodeStoodStill, message) { MoveCause = move?.Story.Cause };
    }

    private static OutageCause AsSeenFromOutside(RecordedOutage outage, Arrival? move, string group, IReadOnlyList<ClusterEvent> history)
    {
        var shown = outage.ShownCause;
        var fault = outage.Facts.FirstOrDefault(fact => fact.Key.Signal == Signal.Works && fact.Said(FactEvent.Detail) is not null);
        if (move is null && IsPartOfWatchedMove(outage))
            return OfHolders(outage, group);
        if (move is null)
            return shown ?? OfSilence(fault, outage, history) ?? OfFault(fault) ?? OfProbe(outage, history) ?? OfHolders(outage, group);
        if (move is { Pause: { } pause, HasLostOwnLink: false })
            return OfPause(move, Sentence.Text(pause.Describe()));
        if (shown is not null && (outage.Lasts || outage.Downtime.LowMs >= LongMs))
            return shown with { MoveCause = move.Story.Cause };
        var moved = Of(move.Story);
        var words = fault?.Said(FactEvent.Detail) ?? WordsOf(move.FailedCondition, group);
        return words is null ? moved : moved with { Message = Sentence.Text(Paragraph.Of([words, moved.Message])) };
    }

    public static OutageCause Of(FailoverStory story)
    {
        var said = story.From is null || story.From == story.To || story.Cause == Trouble.Shutdown
            ? (Sentence)$"Group {story.Group} started again on {story.To}."
            : $"Group {story.Group} moved from {story.From} to {story.To}.";
        return new(OutageCause.Failover, Sentence.Text(said)) { MoveCause = story.Cause };
    }

    /// <summary>Adds why the group has moved.</summary>
    public static OutageCause WithFault(OutageCause moved, FailoverStory story) => moved with
    {
        Message = story.ConditionError is { } fault ? Sentence.Text(Paragraph.Of([fault, moved.Message])) : moved.Message,
        MoveCause = story.Cause,
    };

    /// <summary>heartbeat and Pacemaker stop ldirectord before they remove the VIP. That empty table is no fault of its own.</summary>
    private static bool IsPartOfWatchedMove(RecordedOutage outage)
    {
        if (outage.Facts.FirstOrDefault(fact => WatchedTableFacts.Tells(fact.Key)) is not { Value: SignalValue.Bad } emptied)
            return false;
        var departure = outage.Facts.FirstOrDefault(fact => fact is { Key.Signal: Signal.Holds, Value: SignalValue.Bad });
        var hasLeftSoon = departure?.Key.Node == emptied.Key.Node && departure.Source?.At - outage.From < Incidents.Neighbouring;
        return hasLeftSoon && outage.Facts.Any(fact => fact.IsArrival && fact.Key.Node != emptied.Key.Node);
    }

    /// <summary>Watched software moves a group without any event of ours.</summary>
    private static OutageCause OfHolders(RecordedOutage outage, string group)
    {
        var successor = outage.Facts.LastOrDefault(fact => fact.IsArrival)?.Key.Node;
        if (successor is null || outage.FormerHolder is null || successor == outage.FormerHolder)
            return new(ProblemCode.GroupDown, Sentence.Text($"Group {group} is down."));
        return new(OutageCause.Failover, Sentence.Text($"Group {group} moved from {outage.FormerHolder} to {successor}."));
    }

    private static OutageCause OfPause(Arrival move, string message) =>
        move.WasOnlyPaused ? new(EventKind.NetworkPaused, message) : Of(move.Story) with { Message = message };

    private static string? WordsOf(ClusterEvent? failed, string group)
    {
        if (failed is null)
            return null;
        var detail = Sentence.Reported(failed.Said("detail"));
        return Sentence.Text($"Condition {failed.Said("condition")} of {group} fails on {failed.Node}: {detail}");
    }

    /// <summary>A pause that is too short to cost a node its membership still fails the checks of all real servers.</summary>
    private static OutageCause? OfSilence(Fact? fault, RecordedOutage outage, IReadOnlyList<ClusterEvent> history)
    {
        if (fault is null || outage.Lasts || Subjects.Parse(fault.Key.Subject).Kind != SubjectKind.Service)
            return null;
        var end = outage.Facts[^1].Order;
        var late = history.Where(e => e.Kind == EventKind.HeartbeatLate && e.Node == fault.Key.Node);
        var silenceMs = late.Where(e => Math.Abs((double)e.Order - end) < CheckMicroseconds).Max(e => e.Number("intervalMs"));
        if (silenceMs is not { } ms || ms < outage.Downtime.LowMs)
            return null;
        var seconds = (long)Math.Max(1, Math.Round(ms / 1_000));
        return new(EventKind.NetworkPaused, Sentence.Text($"The network paused for {seconds} s. Nothing moved."));
    }

    private static OutageCause? OfFault(Fact? fault)
    {
        if (fault is null)
            return null;
        var isService = Subjects.Parse(fault.Key.Subject).Kind == SubjectKind.Service;
        return new(isService ? ProblemCode.ServiceDead : ProblemCode.GroupDown, fault.Said(FactEvent.Detail)!);
    }

    /// <summary>A dead real server gets its share of the requests until its check fails.</summary>
    private static OutageCause? OfProbe(RecordedOutage outage, IReadOnlyList<ClusterEvent> history)
    {
        if (outage.Probed is not [var (subject, gap, _), ..])
            return null;
        var (kind, name) = Subjects.Parse(subject);
        var near = history.Where(e => kind == SubjectKind.Service && Math.Abs((double)e.Order - gap.Order) < CheckMicroseconds);
        var target = new Uri(gap.Said("target")!);
        if (near.LastOrDefault(e => e.Is(EventKind.CheckFailed, "service", name)) is not { } failed)
            return new(OutageCause.Probe, Sentence.Text($"{target.Authority} did not answer, as seen by {gap.Node}."));
        var detail = failed.Said("detail") ?? "";
        return new(ProblemCode.ServerDown, Sentence.Text($"Real server {failed.Said("server")} of {name} is down: {detail}"));
    }
}
