using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Outages;

/// <summary>What an owner's own events say about a group that it has lost without an order. Its facts look like a planned stop.</summary>
/// <param name="Cause">As in <see cref="FailoverStory.Cause"/>.</param>
/// <param name="WasHeld">The owner kept the group's services running until it had the group again.</param>
public sealed record OwnerLoss(string Cause, bool WasHeld)
{
    /// <summary>An agent tells a fact within this time of the event that explains it.</summary>
    private const long TogetherUs = 2_000_000;

    /// <summary>Only events of these kinds explain a loss.</summary>
    public static bool Reads(string kind) => kind is EventKind.AgentStarted or EventKind.LeaseLost or EventKind.GroupHeld;

    /// <summary>Null: the owner has stopped the group in good order, or has told nothing.</summary>
    public static OwnerLoss? Of(RecordedFailover failover, IEnumerable<ClusterEvent> events)
    {
        if (failover.Facts.FirstOrDefault(fact => IsDeparture(fact, failover.From)) is not { } departure)
            return null;
        if (departure.Said(FactEvent.Detail) is not null) // it names a fault of the VIP, such as a lost carrier
            return new(OrderCause.ResourceFailed, WasHeld: true);
        var unnoticedUs = (departure.To.Us - departure.From?.Us) ?? 0;
        var since = departure.Order - unnoticedUs - TogetherUs;
        var until = failover.Arrival?.Order ?? long.MaxValue;
        var ofOwner = events.Where(e => e.Node == failover.From && e.Order >= since).ToList();

        // A process that tells the departure only after its start has found the group gone. It may start after the successor's arrival.
        if (ofOwner.Exists(e => e.Kind == EventKind.AgentStarted && e.Order <= departure.Order))
            return new(OrderCause.NodeLost, WasHeld: false);
        var said = ofOwner.FindAll(e => e.Order <= until);
        if (!said.Exists(e => IsLeaseEnd(e, failover.Group.Name)))
            return null;
        var hasRestarted = said.Exists(e => e.Kind == EventKind.AgentStarted);
        return new(EventKind.LeaseLost, WasHeld: !hasRestarted && said.Exists(e => HoldsUntil(e, failover.Group.Name, until)));
    }

    private static bool IsDeparture(Fact fact, string? owner) =>
        fact is { IsOwn: true, Key.Signal: Signal.Holds, Value: SignalValue.Bad } && fact.Key.Node == owner;

    private static bool IsLeaseEnd(ClusterEvent e, string group) => e.Kind == EventKind.LeaseLost
        && e.Data.GetValueOrDefault("reason") == EventKind.LeaseLost
        && e.Data.GetValueOrDefault("groups", "").Split(", ").Contains(group, StringComparer.Ordinal);

    private static bool HoldsUntil(ClusterEvent e, string group, long order) => e.Kind == EventKind.GroupHeld
        && e.Data.GetValueOrDefault("group") == group
        && double.TryParse(e.Data.GetValueOrDefault("remainingMs"), CultureInfo.InvariantCulture, out var remainingMs)
        && order < e.Order + (remainingMs * 1_000);
}
