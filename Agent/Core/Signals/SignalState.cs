using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Agent.Core.Signals;

/// <summary>One signal of this node. A signal that flaps is told as one doubt, so that it cannot flood the events.</summary>
internal sealed class SignalState(SignalValue value)
{
    private const int MostChanges = 12;

    /// <summary>Changes that are closer together count as one series.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(15);

    private int _changesInSeries;

    public SignalValue Present { get; private set; } = value;

    public SignalValue Told { get; set; } = value;

    public Instant ChangedAt { get; private set; } = Instant.Past;

    /// <value>When the previous process last confirmed <see cref="Told"/>; null if this one has told it, or that is not known.</value>
    public Instant? RestoredAt { get; set; }

    public bool IsFlapping => _changesInSeries > MostChanges;

    /// <summary>True: it is a change.</summary>
    public bool Take(SignalValue sampled, Instant at)
    {
        if (sampled == Present)
            return false;
        _changesInSeries = at - ChangedAt < Calm ? _changesInSeries + 1 : 1;
        Present = sampled;
        ChangedAt = at;
        return true;
    }

    /// <summary>True: it has just ceased to flap.</summary>
    public bool TrySettle(Instant now)
    {
        if (!IsFlapping || now - ChangedAt < Calm)
            return false;
        _changesInSeries = 0;
        return true;
    }

    public bool IsForgettable(Instant now) => now - ChangedAt >= Calm;
}
