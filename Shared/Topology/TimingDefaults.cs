namespace ClusterPortal.Shared.Topology;

/// <summary>Raises a time that a document leaves out, where its default would contradict the times that the document sets.</summary>
internal static class TimingDefaults
{
    public static Timing Follow(Timing timing, Func<string, bool> isSet)
    {
        long keepalive = timing.KeepaliveMs;
        if (!isSet("deadtimeMs") && timing.DeadtimeMs < 2 * keepalive)
            timing = timing with { DeadtimeMs = Limited(4 * keepalive) };
        if (!isSet("warntimeMs") && timing.WarntimeMs < keepalive)
            timing = timing with { WarntimeMs = Limited(Math.Min(2 * keepalive, (keepalive + timing.DeadtimeMs) / 2)) };
        if (!isSet("initdeadMs") && timing.InitdeadMs < timing.DeadtimeMs)
            timing = timing with { InitdeadMs = Limited(2L * timing.DeadtimeMs) };
        return timing;
    }

    private static int Limited(long ms) => (int)Math.Min(ms, Rules.TimingRules.Most);
}
