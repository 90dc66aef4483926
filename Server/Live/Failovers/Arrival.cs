using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>A start of a group, with the move that it ended.</summary>
internal sealed record Arrival(ClusterEvent Started, FailoverStory Story)
{
    /// <value>How many earlier starts of this group were asked about with it.</value>
    public int Turn { get; init; }

    /// <value>The fact that tells the same as the start; null: there is none.</value>
    public Fact? Fact { get; init; }

    /// <value>The condition that had failed on the former owner, if that is the cause.</value>
    public ClusterEvent? FailedCondition { get; init; }

    /// <value>The pause of the network that explains it, if any.</value>
    public NetworkPause? Pause { get; init; }

    /// <value>It is no failover: only its VIPs were gone during that pause.</value>
    public bool WasOnlyPaused { get; init; }

    /// <value>That pause was only the former owner's lost carrier.</value>
    public bool HasLostOwnLink { get; init; }

    /// <value>The former owner had kept its services running.</value>
    public bool WasHeld { get; init; }

    public EndedMove AsMove() => new(Started.Id, Story) { Turn = Turn, WasHeld = WasHeld };

    /// <summary>Oldest first. Clones do not move, and are left out.</summary>
    public static IEnumerable<Arrival> Of(
        IReadOnlyList<ClusterEvent> starts, IReadOnlyList<ClusterEvent> events, ClusterTopology topology, MoveFacts facts)
    {
        ClusterEvent[] history = [.. events.UnionBy(starts, e => e.Id).OrderBy(e => e.Order).ThenBy(e => e.Id)];
        var (presence, found) = (new Presence(history, topology), new List<Arrival>());
        var asked = starts.OrderBy(e => e.Order).ToLookup(e => e.Said("group"), StringComparer.Ordinal);
        foreach (var group in topology.Groups.Where(g => !g.OnEveryMember && asked.Contains(g.Name)))
        {
            var scenes = Scene.Of(group, history, presence, topology).ToLookup(scene => scene.Started?.Id);
            var arrivals = asked[group.Name].Select(started => Of(started, scenes[started.Id].FirstOrDefault(), facts)).OfType<Arrival>();
            found.AddRange(arrivals.Select((arrival, turn) => arrival with { Turn = turn }));
        }

        return found.OrderBy(arrival => arrival.Started.Order);
    }

    /// <summary>Null if neither the events nor the facts show a move that this start has ended.</summary>
    private static Arrival? Of(ClusterEvent started, Scene? scene, MoveFacts facts)
    {
        if (scene is null)
            return facts.MoveOf(started) is { } move ? new(started, facts.Tell(move)) { Fact = move.Arrival } : null;
        if (facts.Refute(scene))
            return null;
        var story = FailoverStories.Tell(scene, facts, scene.History[^1].Order);
        var pause = NetworkPause.Of(scene);
        return new(started, story)
        {
            Pause = pause,
            WasOnlyPaused = NetworkPause.WasOnlyPaused(scene),
            HasLostOwnLink = pause?.IsOnlyOwnersLink(scene) == true,
            WasHeld = scene.Departure.IsHeld,
            Fact = facts.ArrivalOf(started),
            FailedCondition = story.ConditionFailureAmong(scene.BeforeBegin),
        };
    }
}
