namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// Decides when the <c>inet</c> table is dormant: without its hooks, which are most of the filter's cost for each packet. Its sets and
/// its lease stay current, so it can wake at any moment. One thread at a time.
/// </summary>
/// <param name="setHooks">Adds or deletes the hooks. False: the tables had to be written anew instead, with their hooks.</param>
internal sealed class Dormancy(Func<bool, bool> setHooks)
{
    /// <summary>Between two reviews. It takes two to fall dormant, so that the second sees the VIPs that were about to be added.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private long? _needlessSince;

    public bool IsDormant { get; private set; }

    /// <param name="ebpfSuffices">The eBPF layer would drop all that the table drops.</param>
    public void Review(bool ebpfSuffices, long nowTicks)
    {
        if (!ebpfSuffices)
        {
            Wake();
            return;
        }

        _needlessSince ??= nowTicks;
        if (!IsDormant && nowTicks - _needlessSince >= Interval.Ticks)
            IsDormant = setHooks(false);
    }

    public void Wake()
    {
        if (IsDormant)
            setHooks(true);
        NoteHooks();
    }

    /// <summary>The table has its hooks, as every newly written one does.</summary>
    public void NoteHooks()
    {
        IsDormant = false;
        _needlessSince = null;
    }
}
