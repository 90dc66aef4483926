using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Outages;

/// <summary>A signal has changed between two moments: the last sample of its former value, and the first of the new one.</summary>
/// <param name="From">Null: nobody knows until when it had the former value.</param>
public sealed record Fact(SignalKey Key, SignalValue Former, SignalValue Value, ClockReading? From, ClockReading To)
{
    /// <value>The event that carried it, with the words for its cause.</value>
    public ClusterEvent? Source { get; init; }

    public long Order => Source?.Order ?? 0;

    /// <value>A node has begun to run the group.</value>
    public bool IsArrival => Key.Signal == Signal.Holds && Value == SignalValue.Good && Former != SignalValue.Good;

    /// <value>A portal has told it of watched software.</value>
    public bool IsWatched => Said(FactEvent.Watched) is not null;

    /// <value>A VIP has come to a watched node, or has left it.</value>
    public bool MovesWatchedVip => IsWatched && Key.Signal == Signal.Holds && Former != Value;

    /// <value>The node that it is about has told it.</value>
    public bool IsOwn => Source?.Node == Key.Node;

    /// <summary>The signal still had this value at that moment.</summary>
    public static Fact Confirmation(SignalKey key, SignalValue value, ClockReading at) => new(key, value, value, at, at);

    public string? Said(string name) => Source?.Data.GetValueOrDefault(name);
}
