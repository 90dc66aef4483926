using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>
/// Tells each move of a group from the events of all nodes, which may have arrived in any order. Pure: the same events,
/// topology and time give the same stories, also after a restart of the portal.
/// </summary>
public static class FailoverStories
{
    /// <summary>Where no announcement or answer is heard of, a start is the end after this long.</summary>
    private const long PatienceMicroseconds = 10_000_000;

    /// <summary>Newest first.</summary>
    /// <param name="now">As <see cref="NodeEvent.Order"/>.</param>
    public static IReadOnlyList<FailoverStory> Tell(IReadOnlyList<ClusterEvent> events, ClusterTopology topology, long now)
    {
        ArgumentNullException.ThrowIfNull(events);
        ArgumentNullException.ThrowIfNull(topology);
        ClusterEvent[] history = [.. events.OrderBy(e => e.Order).ThenBy(e => e.Id)];
        var presence = new Presence(history, topology);
        return [.. topology.Groups.Where(group => !group.OnEveryMember)
            .SelectMany(group => Scene.Of(group, history, presence, topology))
            .Where(scene => !IsNoMove(scene.Group, scene.Move) && !WasOnlyPaused(scene))
            .OrderByDescending(scene => scene.First.Order)
            .Select(scene => Tell(scene, now))];
    }

    /// <summary>Stopped because it was declared so: nothing is to come.</summary>
    private static bool IsNoMove(Group group, Move move) => group.Disabled && move.To is null;

    private static bool WasOnlyPaused(Scene scene) => scene.IsResumed && NetworkPause.Of(scene) is not null;

    internal static FailoverStory Tell(Scene scene, long now)
    {
        var phases = Phases.Of(scene);
        var measured = Downtime.Measured(scene);
        var estimate = measured is null ? Downtime.Estimated(scene) : null;
        return new()
        {
            Id = scene.First.Id,
            Group = scene.Group.Name,
            Addresses = scene.Addresses,
            From = scene.Move.From,
            To = scene.Move.To ?? scene.OrderedTo,
            Cause = scene.Trouble.Cause,
            StartedAt = scene.First.At - TimeSpan.FromMilliseconds(scene.SilentBeforeMs),
            Finished = IsFinished(scene, phases, now),
            ClientGapMs = measured,
            DowntimeMs = measured ?? estimate?.Ms,
            DowntimeBound = estimate?.Bound,
            Phases = phases,
            Lanes = Lanes.Of(scene),
        };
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
