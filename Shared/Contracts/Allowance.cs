namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// The worst that a caller lets a change or an action do to what is served now. Without an allowance, a request may restart and move,
/// and may stop only what it names. Every command line and the portal decide by this class.
/// </summary>
public static class Allowance
{
    /// <summary>Nothing may stop, restart or move, and no connection be reset.</summary>
    public const string None = "none";

    /// <summary>Restarts, moves and reset connections, but nothing may stay stopped and no node be fenced.</summary>
    public const string Interruption = "interruption";

    /// <summary>Anything.</summary>
    public const string Stop = "stop";

    /// <summary>The least allowance that names these impacts.</summary>
    public static string NeededFor(IReadOnlyList<Impact> impacts)
    {
        return impacts.Any(Lasts) ? Stop : impacts.Count > 0 ? Interruption : None;
    }

    /// <summary>The caller has set a limit, so an unknown result is a reason to refuse too. By default it is none.</summary>
    public static bool IsLimit(string? allowed) => allowed is None or Interruption;

    /// <summary>The impacts for which a request is refused.</summary>
    /// <param name="allowed">Null: the caller has given none.</param>
    /// <param name="named">It counts only without an allowance.</param>
    public static IReadOnlyList<Impact> Exceeding(string? allowed, IReadOnlyList<Impact> impacts, NamedStop? named = null) => allowed switch
    {
        Stop => [],
        None => impacts,
        Interruption => [.. impacts.Where(Lasts)],
        _ => [.. impacts.Where(impact => Lasts(impact) && named?.Covers(impact) != true)],
    };

    private static bool Lasts(Impact impact) => impact.Effect is ImpactEffect.Stop or ImpactEffect.Fence;
}
