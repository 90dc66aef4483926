using System.Net;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// Decides what each nftables transaction contains, and so owns the shortcuts: the copy of the lease in <c>all_open</c>, staged VIPs, and
/// closing many VIPs by ending the lease. The caller commits. One thread at a time.
/// </summary>
/// <param name="open">The open VIPs, which the caller changes first.</param>
internal sealed class NftTransactions(INftSets sets, IReadOnlySet<IPAddress> open)
{
    /// <summary>From so many on, deleting their elements adds noticeably to the downtime of a move.</summary>
    private const int ManyVips = 64;

    /// <summary>What the open sets list while there is no lease. Only the next transaction may rely on it.</summary>
    private HashSet<IPAddress>? _staged;

    /// <summary>Kept between changes of the open VIPs, so that a renewal need not compare them.</summary>
    private bool _allOpen;

    public void Begin()
    {
        _staged = null;
        sets.Begin();
    }

    /// <summary>While no VIP is open: lists these as open and removes the lease, so that opening them only has to write a lease.</summary>
    public void Stage(List<IPAddress> addresses) => SetLease(NftChange.Start, TimeSpan.Zero, addresses);

    /// <summary>The kernel has accepted <see cref="Stage"/>.</summary>
    public void Staged(List<IPAddress> addresses) => _staged = [.. addresses];

    /// <param name="first">No other VIP was open, so no timeout may be running.</param>
    public (NftChange Change, List<IPAddress>? Added) ToOpen(List<IPAddress> added, bool first) =>
        first && _staged?.SetEquals(added) == true ? (NftChange.StartStaged, null) : (first ? NftChange.Start : NftChange.Renew, added);

    /// <summary>Once before the attempts to <see cref="SetLease"/>, so that the comparison does not delay a timeout.</summary>
    /// <param name="vips">All that are filtered.</param>
    public void Prepare(NftChange change, List<IPAddress>? added, IEnumerable<IPAddress> vips)
    {
        // Without any VIP, the tables may be those of the process before this one, with VIPs that are unknown here.
        if (change != NftChange.Renew || added is not null)
            _allOpen = vips.Any() && vips.All(open.Contains);
    }

    /// <param name="timeout">Zero: no lease.</param>
    public void SetLease(NftChange change, TimeSpan timeout, List<IPAddress>? added)
    {
        Begin();
        if (change == NftChange.Rewrite)
            sets.ReplaceTables();
        else if (change == NftChange.Renew)
            sets.DeleteLease();
        else
            sets.FlushLease();
        if (change == NftChange.Start)
            sets.FlushOpen();
        if (added is not null)
            sets.AddOpen(added);
        if (change != NftChange.Rewrite)
            sets.FlushAllOpen();
        if (timeout == TimeSpan.Zero)
            return;
        // The copy first, so that its timeout does not end later.
        if (_allOpen)
            sets.AddAllOpen(timeout);
        sets.AddLease(timeout);
    }

    /// <summary>Many VIPs that were the last open ones are closed by ending the lease, which costs the same for any number.</summary>
    /// <returns>They stay listed until <see cref="ClearOpenSets"/>, or until the transaction that starts the next lease.</returns>
    public bool Close(List<IPAddress> closed)
    {
        Begin();
        _allOpen = false;
        var endsLease = open.Count == 0 && closed.Count >= ManyVips;
        if (endsLease)
            sets.FlushLease();
        sets.FlushAllOpen();
        if (!endsLease)
            sets.DeleteOpen(closed);
        return endsLease;
    }

    /// <summary>While no VIP is open.</summary>
    public void ClearOpenSets()
    {
        Begin();
        sets.FlushOpen();
    }
}
