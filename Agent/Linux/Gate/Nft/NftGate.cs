using System.Net;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// The layer of the filter in nftables. It never reads the kernel's tables: when a change fails, somebody else has been at them, and they
/// are written anew. One thread at a time.
/// </summary>
internal sealed class NftGate
{
    /// <summary>How late the kernel may start a timeout: far below the margin of every promise (10 ms).</summary>
    private const long Tolerance = 2 * TimeSpan.TicksPerMillisecond;

    private readonly Func<long> _clock;
    private readonly IReadOnlySet<IPAddress> _open;
    private readonly Action _rewritten;
    private readonly NftWriter _writer;
    private readonly NftTransactions _transactions;

    /// <param name="clock">Reads <c>BootClock.Ticks</c>.</param>
    /// <param name="open">The open VIPs, which the caller changes before it tells this layer.</param>
    /// <param name="rewritten">Called whenever the kernel has accepted new tables.</param>
    public NftGate(NetlinkSocket socket, Func<long> clock, IReadOnlySet<IPAddress> open, Action rewritten)
    {
        (_clock, _open, _writer) = (clock, open, new NftWriter(socket, open));
        _transactions = new NftTransactions(_writer, open);
        _rewritten = rewritten;
    }

    private NftBatch Batch => _writer.Batch;

    /// <inheritdoc cref="NftWriter.Probe"/>
    public bool Probe() => _writer.Probe();

    /// <summary>Replaces both tables in one transaction.</summary>
    public void Rewrite(GateLayout layout, long end)
    {
        _writer.Use(layout);
        SetTimeout(NftChange.Rewrite, end);
    }

    /// <inheritdoc cref="NftTransactions.Stage"/>
    public void Stage(List<IPAddress> addresses)
    {
        _transactions.Stage(addresses);
        if (Batch.Commit().Errno == 0)
            _transactions.Staged(addresses);
    }

    /// <inheritdoc cref="NftTransactions.ToOpen"/>
    public void Open(List<IPAddress> added, bool first, long end)
    {
        var (change, unlisted) = _transactions.ToOpen(added, first);
        SetTimeout(change, end, unlisted);
    }

    public void Renew(long end) => SetTimeout(NftChange.Renew, end);

    /// <inheritdoc cref="NftTransactions.Close"/>
    public bool Close(List<IPAddress> closed, long end)
    {
        var stillListed = _transactions.Close(closed);
        CommitOrRewrite(end);
        return stillListed;
    }

    /// <inheritdoc cref="NftTransactions.ClearOpenSets"/>
    public void ClearOpenSets()
    {
        _transactions.ClearOpenSets();
        CommitOrRewrite(end: 0);
    }

    /// <returns>False: the tables were written anew instead, with their hooks.</returns>
    public bool SetHooks(bool hooked, long end)
    {
        _transactions.Begin();
        if (hooked)
            GateRules.WriteHooks(Batch, _writer.Layout);
        else
            GateRules.DeleteHooks(Batch);
        return CommitOrRewrite(end);
    }

    public void Remove()
    {
        _writer.Use(GateLayout.Empty);
        _transactions.Begin();
        Batch.DestroyTable(NftFamily.Inet);
        Batch.DestroyTable(NftFamily.Arp);
        Batch.Commit().OrThrow("remove the VIP filter");
    }

    /// <summary>Earlier versions kept the filter in a table of the family netdev.</summary>
    public void RemoveFormerTable()
    {
        if (!Batch.HasTable(NftFamily.Netdev))
            return; // a transaction that fails would cost an RCU grace period
        _transactions.Begin();
        Batch.DeleteTable(NftFamily.Netdev);
        _ = Batch.Commit();
    }

    private bool CommitOrRewrite(long end)
    {
        var committed = Batch.Commit().Errno == 0;
        if (!committed)
            SetTimeout(NftChange.Rewrite, end);
        return committed;
    }

    // A timeout counts from the moment at which the kernel gets it. After a slow call it is set again, shorter by twice the delay seen:
    // that ends after a few rounds at any load, with a timeout within the lease or with none.
    private void SetTimeout(NftChange change, long end, List<IPAddress>? added = null)
    {
        _transactions.Prepare(change, added, _writer.Layout.Vips.Keys);
        long allowance = 0;
        var outlasts = false;
        while (true)
        {
            var before = _clock();
            var left = _open.Count == 0 || end <= before ? 0 : end - before - allowance;
            var milliseconds = left < GateLease.Shortest.Ticks ? 0 : left / TimeSpan.TicksPerMillisecond;
            if (milliseconds == 0 && change == NftChange.Renew && added is null && !outlasts && end > before)
                return; // the timeout that is running ends sooner
            _transactions.SetLease(change, TimeSpan.FromMilliseconds(milliseconds), added);
            var answer = Batch.Commit();
            if (answer.Errno != 0 && change != NftChange.Rewrite)
            {
                (change, added) = (NftChange.Rewrite, null);
                continue;
            }

            answer.OrThrow("install the VIP filter");
            if (change == NftChange.Rewrite)
                _rewritten();
            var took = _clock() - before;
            if (milliseconds == 0 || took <= allowance + Tolerance)
                return;
            // Writing many elements is slow by itself; the timeout alone is not.
            if (change == NftChange.Renew && added is null)
                allowance = Math.Max(2 * allowance, Math.Min(2 * took, left / 4));
            (change, added, outlasts) = (NftChange.Renew, null, true);
        }
    }
}
