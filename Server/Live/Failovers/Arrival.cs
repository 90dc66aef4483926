using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>A start of a group, with the move that it ended.</summary>
/// <param name="Turn">How many earlier starts of this group were asked about with it.</param>
internal sealed record Arrival(ClusterEvent Started, int Turn, FailoverStory Story)
{
    /// <value>The fact that tells the same as the start; null: there is none.</value>
    public Fact? Fact { get; init; }

    /// <value>The condition that had failed on the former owner, if that is the cause.</value>
    public ClusterEvent? FailedCondition { get; init; }

    /// <value>The pause of the network that explains it, if any.</value>
    public NetworkPause? Pause { get; init; }

    /// <value>It is no failover: only its VIPs were gone during that pause.</value>
    public bool WasOnlyPaused { get; init; }

    /// <value>The former owner had kept its services running.</value>
    public bool WasHeld { get; init; }

    public EndedMove AsMove() => new(Started.Id, Story) { Turn = Turn, WasHeld = WasHeld };

    /// <summary>Oldest first. Clones do not move, and are left out.</summary>
    public static IEnumerable<Arrival> Of(
        IReadOnlyList<ClusterEvent> starts, IReadOnlyList<ClusterEvent> events, ClusterTopology topology, MoveDowntimes downtimes)
    {
        ClusterEvent[] history = [.. events.UnionBy(starts, e => e.Id).OrderBy(e => e.Order).ThenBy(e => e.Id)];
        var (presence, found) = (new Presence(history, topology), new List<Arrival>());
        var asked = starts.ToLookup(e => e.Said("group"), e => e.Id, StringComparer.Ordinal);
        foreach (var group in topology.Groups.Where(g => !g.OnEveryMember && asked.Contains(g.Name)))
        {
            var scenes = Scene.Of(group, history, presence, topology)
                .Where(scene => scene.Started is { } started && asked[group.Name].Contains(started.Id));
            found.AddRange(scenes.Select((scene, turn) => Of(scene, scene.Started!, turn, downtimes)));
        }

        return found.OrderBy(arrival => arrival.Started.Order);
    }

    private static Arrival Of(Scene scene, ClusterEvent started, int turn, MoveDowntimes downtimes)
    {
        var story = FailoverStories.Tell(scene, downtimes, scene.History[^1].Order);
        var pause = NetworkPause.Of(scene);
        return new(started, turn, story)
        {
            Pause = pause,
            WasOnlyPaused = scene.IsResumed && pause is not null,
            WasHeld = scene.Departure.IsHeld,
            Fact = downtimes.ArrivalOf(scene),
            FailedCondition = story.ConditionFailureAmong(scene.BeforeBegin),
        };
    }
}
