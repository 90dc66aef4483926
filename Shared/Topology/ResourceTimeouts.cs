namespace ClusterPortal.Shared.Topology;

/// <summary>
/// The time limits of a resource's start and stop. Documents hold 20 s for a timeout that was omitted, so that value stands for the
/// resource's own time: that of its unit, its OCF agent or a guest.
/// </summary>
public static class ResourceTimeouts
{
    public const int OmittedMs = 20_000;

    /// <summary>The cap on a resource's own time, which may be infinite.</summary>
    public const int LongestOwnMs = 900_000;

    /// <summary>A guest gets four fifths of this, five minutes, before it is switched off.</summary>
    private const int GuestStopMs = 375_000;

    /// <summary>Only the node that runs it can read its unit or its OCF agent.</summary>
    public static bool HasOwnTimes(Resource resource) => resource is SystemdResource or LsbResource or OcfResource or PrimaryResource;

    /// <param name="own">What the node has read; null: nothing.</param>
    public static int StartMs(Resource resource, TimeSpan? own = null) =>
        resource.StartTimeoutMs == OmittedMs ? Capped(own, OmittedMs) : resource.StartTimeoutMs;

    /// <inheritdoc cref="StartMs"/>
    public static int StopMs(Resource resource, TimeSpan? own = null)
    {
        if (resource.StopTimeoutMs != OmittedMs)
            return resource.StopTimeoutMs;
        return Capped(own, resource.Has(ResourceTraits.VirtualMachine) ? GuestStopMs : OmittedMs);
    }

    /// <summary>No node allows a start and a stop more than this together.</summary>
    public static long LongestStartAndStopMs(Resource resource)
    {
        TimeSpan? own = HasOwnTimes(resource) ? TimeSpan.MaxValue : null;
        return (long)StartMs(resource, own) + StopMs(resource, own);
    }

    /// <summary>That action of an OCF agent would get less time than the agent recommends.</summary>
    public static bool FallsShort(string action, int declaredMs, int advisedMs)
    {
        var followsAdvice = action is "start" or "stop" && declaredMs == OmittedMs;
        return advisedMs > (followsAdvice ? LongestOwnMs : declaredMs);
    }

    private static int Capped(TimeSpan? own, int leastMs) => (int)Math.Clamp(own?.TotalMilliseconds ?? 0, leastMs, LongestOwnMs);
}
