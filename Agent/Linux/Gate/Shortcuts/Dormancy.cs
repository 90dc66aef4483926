namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// Decides when the <c>inet</c> table is dormant: without its hooks, which are most of the filter's cost for each packet. Its sets and
/// its lease stay current, so it can wake at any moment. One thread at a time.
/// </summary>
/// <param name="setHooks">Adds or deletes the hooks. False: there are no tables, or they were written anew with their hooks.</param>
internal sealed class Dormancy(Func<bool, bool> setHooks)
{
    /// <summary>Between two reviews. It takes two to fall dormant, so that the second sees what was added during the first.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private long? _needlessSince;
    private bool _isAdding;

    public bool IsDormant { get; private set; }

    /// <param name="ebpfSuffices">The eBPF layer would drop all that the table drops.</param>
    public void Review(bool ebpfSuffices, long nowTicks)
    {
        if (!ebpfSuffices)
        {
            Wake();
            return;
        }

        if (_isAdding)
            return;
        _needlessSince ??= nowTicks;
        if (!IsDormant && nowTicks - _needlessSince >= Interval.Ticks)
            IsDormant = setHooks(false);
    }

    /// <summary>The kernel may take seconds to add a VIP, and until then no review can see that VIP.</summary>
    public void KeepAwake(bool isAdding)
    {
        _isAdding = isAdding;
        Wake();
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
