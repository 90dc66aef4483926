using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>
/// Gives the failovers of the facts their timelines, from the events of all nodes, which may have arrived in any order. Events alone tell
/// only what no fact does yet, or any more. Pure: the same history and time give the same stories, also after a restart of the portal.
/// </summary>
internal static class FailoverStories
{
    /// <summary>Where no announcement or answer is heard of, a start is the end after this long.</summary>
    private const long PatienceMicroseconds = 10_000_000;

    /// <summary>The facts of a move follow its events within this time.</summary>
    private const long FactsMicroseconds = 3_000_000;

    /// <summary>Newest first.</summary>
    /// <param name="now">As <see cref="NodeEvent.Order"/>.</param>
    public static List<FailoverStory> Tell(
        IReadOnlyList<ClusterEvent> events, ClusterTopology topology, MoveFacts facts, long now, int most)
    {
        ClusterEvent[] history = [.. events.OrderBy(e => e.Order).ThenBy(e => e.Id)];
        var presence = new Presence(history, topology);
        var scenes = topology.Groups.Where(group => !group.OnEveryMember).SelectMany(group => Scene.Of(group, history, presence, topology))
            .ToList();
        var timed = from scene in scenes
                    where !IsNoMove(scene) && !NetworkPause.WasOnlyPaused(scene) && !facts.Refute(scene)
                    let order = facts.FailoverOf(scene.Started) is { } failover ? OrderOf(failover) : scene.First.Order
                    select new Entry(order, () => Tell(scene, facts, now));
        var untimed = WithoutScene(facts, scenes).Select(move => new Entry(OrderOf(move), () => facts.Tell(move)));
        return [.. timed.Concat(untimed).OrderByDescending(entry => entry.Order).Take(most).Select(entry => entry.Tell())];
    }

    /// <summary>Watched software sends no events, and an agent's may be lost. Those of a start that is under way will follow.</summary>
    private static IEnumerable<RecordedFailover> WithoutScene(MoveFacts facts, List<Scene> scenes)
    {
        var told = scenes.Select(scene => facts.FailoverOf(scene.Started)?.Arrival).ToHashSet();
        var starting = scenes.Where(scene => scene.Started is null).Select(scene => (scene.Group.Name, scene.Move.To));
        var newest = facts.Moves.GroupBy(move => move.Group.Name, StringComparer.Ordinal).Select(ofGroup => ofGroup.Last());
        told.UnionWith(newest.IntersectBy(starting, move => (move.Group.Name, move.To)).Select(move => move.Arrival));
        return facts.Moves.Where(move => !told.Contains(move.Arrival));
    }

    /// <summary>Facts are placed by all clocks together, so their order is right where that of the events is not.</summary>
    private static long OrderOf(RecordedFailover failover) => Microseconds.Since1970(failover.StartedAt);

    /// <summary>Stopped because it was declared so: nothing is to come.</summary>
    private static bool IsNoMove(Scene scene) => scene.Group.Disabled && scene.Move.To is null;

    public static FailoverStory Tell(Scene scene, MoveFacts facts, long now)
    {
        if (facts.Overruling(scene) is { } failover)
            return facts.Tell(failover); // the scene's first event may be that of another move
        var told = Standstill.Explain(facts.WithDowntime(Tell(scene, now), scene), scene.First.Order, scene.History);
        var story = facts.FailoverOf(scene.Started)?.AddFaultTo(told) ?? told;
        var awaitsFacts = story.DowntimeMs is null && Math.Abs(now - (scene.Started?.Order ?? 0)) < FactsMicroseconds
            && scene.End == scene.History.Count && facts.MayFollow(scene);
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

    /// <summary>One row of the list, which is told only if it is among the newest.</summary>
    private sealed record Entry(long Order, Func<FailoverStory> Tell);
}
