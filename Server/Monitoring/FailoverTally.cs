using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Monitoring;

/// <summary>Counts one cluster's failovers from its first scrape on. Groups that move for the same reason count once.</summary>
public sealed class FailoverTally
{
    private readonly Lock _counting = new();
    private HashSet<long>? _counted;
    private long _oldest;
    private long _version;
    private long _count;

    /// <returns>Null: the group has not come up on another node.</returns>
    public static FailoverPhase? TakeOver(FailoverStory story) => story is { From: { } from, To: { } to } && from != to
        ? story.Phases.FirstOrDefault(p => p.Phase == "take-over")
        : null;

    /// <summary>The group has come up on another node.</summary>
    public static bool HasMoved(FailoverStory story) =>
        TakeOver(story) is not null || (story is { Phases: [], Finished: true, From: { } from, To: { } to } && from != to);

    public long Count(ClusterStatus status)
    {
        var moves = status.Failovers.Where(HasMoved).Select(s => (Cause: s.Id, Event: EndOf(s))).ToList();
        lock (_counting)
        {
            if (status.Version <= _version)
                return _count;

            // Late events can give a move another cause, and removing a group brings older moves back into the list.
            if (_counted is { } counted)
            {
                _count += moves.Where(m => m.Event.Order >= _oldest).GroupBy(m => m.Cause)
                    .Count(cause => !counted.Contains(cause.Key) && !cause.Any(m => counted.Contains(m.Event.Id)));
            }

            _counted = [.. moves.Select(m => m.Cause), .. moves.Select(m => m.Event.Id)];
            _oldest = Math.Max(_oldest, moves.Select(m => m.Event.Order).DefaultIfEmpty().Min());
            _version = status.Version;
            return _count;
        }
    }

    /// <summary>A move that only the facts tell has no events, so it stands for its own end.</summary>
    private static (long Id, long Order) EndOf(FailoverStory story) =>
        TakeOver(story) is { Event: var started } ? (started.Id, started.Order) : (story.Id, Microseconds.Since1970(story.StartedAt));
}
