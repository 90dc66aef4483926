using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>
/// Tells each move of a group from the events of all nodes, which may have arrived in any order. Pure: the same events,
/// topology and time give the same stories, also after a restart of the portal.
/// </summary>
internal static class FailoverStories
{
    /// <summary>Where no announcement or answer is heard of, a start is the end after this long.</summary>
    private const long PatienceMicroseconds = 10_000_000;

    /// <summary>The facts of a move follow its events within this time.</summary>
    private const long FactsMicroseconds = 3_000_000;

    /// <summary>Newest first.</summary>
    /// <param name="now">As <see cref="NodeEvent.Order"/>.</param>
    public static IEnumerable<FailoverStory> Tell(
        IReadOnlyList<ClusterEvent> events, ClusterTopology topology, MoveDowntimes downtimes, long now)
    {
        ClusterEvent[] history = [.. events.OrderBy(e => e.Order).ThenBy(e => e.Id)];
        var presence = new Presence(history, topology);
        return topology.Groups.Where(group => !group.OnEveryMember)
            .SelectMany(group => Scene.Of(group, history, presence, topology))
            .Where(scene => !IsNoMove(scene.Group, scene.Move) && !WasOnlyPaused(scene))
            .OrderByDescending(scene => scene.First.Order)
            .Select(scene => Tell(scene, downtimes, now));
    }

    /// <summary>Stopped because it was declared so: nothing is to come.</summary>
    private static bool IsNoMove(Group group, Move move) => group.Disabled && move.To is null;

    private static bool WasOnlyPaused(Scene scene) => scene.IsResumed && NetworkPause.Of(scene) is not null;

    public static FailoverStory Tell(Scene scene, MoveDowntimes downtimes, long now)
    {
        var story = Standstill.Explain(downtimes.AddTo(Tell(scene, now), scene), scene.First.Order, scene.History);
        var awaitsFacts = story.DowntimeMs is null && Math.Abs(now - (scene.Started?.Order ?? 0)) < FactsMicroseconds
            && scene.End == scene.History.Count && downtimes.MayFollow(scene);
        return awaitsFacts ? story with { Finished = false } : story;
    }

    private static FailoverStory Tell(Scene scene, long now)
    {
        var phases = Phases.Of(scene);
        var story = new FailoverStory
        {
            Id = scene.First.Id,
            Group = scene.Group.Name,
            Addresses = scene.Addresses,
            From = scene.Move.From,
            To = scene.Move.To ?? scene.OrderedTo,
            Cause = scene.Trouble.Cause,
            StartedAt = scene.First.At - TimeSpan.FromMilliseconds(scene.SilentBeforeMs),
            Finished = IsFinished(scene, phases, now),
            ClientGapMs = Downtime.Measured(scene),
            Phases = phases,
            Lanes = Lanes.Of(scene),
        };
        return story.WithCondition(story.ConditionFailureAmong(scene.BeforeBegin));
    }

    private static bool IsFinished(Scene scene, IReadOnlyList<FailoverPhase> phases, long now)
    {
        if (scene.End < scene.History.Count)
            return true; // the next move has begun
        if (scene.Move.Started is not { } started)
            return false;
        if (now - scene.History[started].Order > PatienceMicroseconds)
            return true;
        var announced = scene.Addresses.Count == 0 || phases.Any(p => p.Phase == "announce");
        return announced && (scene.GapStarted is null || scene.GapEnded is not null);
    }
}
