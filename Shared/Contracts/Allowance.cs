namespace ClusterPortal.Shared.Contracts;

/// <summary>The worst that a caller lets a change or an action do to what is served now.</summary>
public static class Allowance
{
    /// <summary>Nothing may stop, restart or move.</summary>
    public const string None = "none";

    /// <summary>Restarts, moves and reset connections, but nothing may stay stopped and no node be fenced.</summary>
    public const string Interruption = "interruption";

    /// <summary>Anything. It is the default.</summary>
    public const string Stop = "stop";

    /// <summary>The least allowance that names these impacts.</summary>
    public static string NeededFor(IReadOnlyList<Impact> impacts)
    {
        return impacts.Any(Lasts) ? Stop : impacts.Count > 0 ? Interruption : None;
    }

    /// <summary>A reset of connections is only a warning, because scripts for 0.3.0 cause one under any allowance.</summary>
    public static IReadOnlyList<Impact> Exceeding(string allowed, IReadOnlyList<Impact> impacts) =>
        [.. impacts.Where(impact => allowed == None ? impact.Effect != ImpactEffect.Reset : allowed == Interruption && Lasts(impact))];

    private static bool Lasts(Impact impact) => impact.Effect is ImpactEffect.Stop or ImpactEffect.Fence;
}
