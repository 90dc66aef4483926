using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model;

/// <summary>What a timing means for clients when the node they talk to loses its power (docs/dev/protocol.md, "Timing").</summary>
/// <param name="BestMs">The node died just before its next heartbeat was due.</param>
/// <param name="WorstMs">It died right after one.</param>
/// <param name="SafetyMs">How much of it is the price of never answering twice: promises outlast the lease they carry.</param>
/// <param name="BearableLosses">Heartbeats that may be lost in a row without a failover.</param>
public sealed record FailoverBudget(IReadOnlyList<BudgetPhase> Phases, double BestMs, double WorstMs, double SafetyMs, int BearableLosses)
{
    /// <summary>Clocks may differ by 1 % in rate: a promise is longer than its lease by (1 + 0.01) / (1 - 0.01), and 10 ms.</summary>
    private const double ClockRate = 1.01 / 0.99;

    private const double MarginMs = 10;

    /// <summary>Agree, add the address and announce it; measured (docs/figures.md).</summary>
    private const double TakeOverMs = 5;

    public static FailoverBudget Of(Timing timing)
    {
        var safety = (timing.DeadtimeMs * (ClockRate - 1)) + MarginMs;
        var best = Math.Max(0, timing.DeadtimeMs - timing.KeepaliveMs);
        return new FailoverBudget(
            [new("silence", 0, timing.DeadtimeMs), new("promises", timing.DeadtimeMs, timing.DeadtimeMs + safety), new("take-over", timing.DeadtimeMs + safety, timing.DeadtimeMs + safety + TakeOverMs)],
            best + safety + TakeOverMs,
            timing.DeadtimeMs + safety + TakeOverMs,
            safety,
            timing.KeepaliveMs <= 0 ? 0 : Math.Max(0, ((timing.DeadtimeMs - 1) / timing.KeepaliveMs) - 1));
    }
}

/// <param name="Phase">Word: silence, promises, take-over.</param>
/// <param name="FromMs">After the last heartbeat.</param>
public sealed record BudgetPhase(string Phase, double FromMs, double ToMs);
