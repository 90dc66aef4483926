using System.Net;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// The layer of the filter in nftables. It never reads the kernel's tables: when a change fails, somebody else has been at them, and they
/// are written anew. One thread at a time.
/// </summary>
/// <param name="clock">Reads <c>BootClock.Ticks</c>.</param>
/// <param name="open">The open VIPs, which the caller changes before it tells this layer.</param>
internal sealed class NftGate(NetlinkSocket socket, Func<long> clock, IReadOnlySet<IPAddress> open)
{
    /// <summary>How late the kernel may start a timeout: far below the margin of every promise (10 ms).</summary>
    private const long Tolerance = 2 * TimeSpan.TicksPerMillisecond;

    private const int BytesForRules = 48 * 1024;
    private const int BytesForAVip = 160;
    private const int BytesForAnInterface = 512;

    private NftBatch _batch = new(socket, GateTable.Name, BytesForRules);
    private GateLayout _layout = GateLayout.Empty;

    /// <summary>What the open sets list while there is no lease. Only the next transaction may rely on it.</summary>
    private HashSet<IPAddress>? _staged;

    /// <summary>Kept between changes of the open VIPs, so that a renewal need not compare them.</summary>
    private bool _allOpen;

    private enum Change
    {
        /// <summary>Fails if the timeout has run out, so a process that wakes late opens nothing with it.</summary>
        Renew,
        Start,
        StartStaged,
        Rewrite,
    }

    /// <summary>The kernel accepts the tables. Tried under another name, in a transaction that leaves nothing.</summary>
    public bool Probe()
    {
        var batch = new NftBatch(socket, GateTable.Name + "-probe", BytesForRules);
        batch.Start();
        WriteTables(batch);
        batch.DeleteTable(NftFamily.Inet);
        batch.DeleteTable(NftFamily.Arp);
        return batch.Commit().Errno == 0;
    }

    /// <summary>Replaces both tables in one transaction.</summary>
    public void Rewrite(GateLayout layout, long end)
    {
        _layout = layout;
        var needed = BytesForRules + ((layout.Vips.Count + layout.Directors.Count) * BytesForAVip)
            + ((layout.ServedInterfaces().Count() + (4 * layout.Inlets().Count()) + layout.Ports.Count) * BytesForAnInterface);
        if (needed > _batch.Capacity)
            _batch = new NftBatch(socket, GateTable.Name, needed * 2);
        SetTimeout(Change.Rewrite, end);
    }

    /// <summary>While no VIP is open: lists these as open and removes the lease, so that opening them only has to write a lease.</summary>
    public void Stage(List<IPAddress> addresses)
    {
        if (Commit(Change.Start, milliseconds: 0, addresses).Errno == 0)
            _staged = [.. addresses];
    }

    /// <param name="first">No other VIP was open, so no timeout may be running.</param>
    public void Open(List<IPAddress> added, bool first, long end)
    {
        if (first && _staged?.SetEquals(added) == true)
            SetTimeout(Change.StartStaged, end);
        else
            SetTimeout(first ? Change.Start : Change.Renew, end, added);
    }

    public void Renew(long end) => SetTimeout(Change.Renew, end);

    public void Close(List<IPAddress> closed, long end)
    {
        StartTransaction();
        _allOpen = false;
        _batch.Flush(GateTable.AllOpen);
        foreach (var set in GateTable.OpenSets)
            _batch.Elements(NftConstants.DeleteElement, set, closed);
        if (_batch.Commit().Errno != 0)
            SetTimeout(Change.Rewrite, end);
    }

    /// <summary>
    /// For the last open VIPs. Ending the lease closes any number at once, as its timeout would. They stay listed until
    /// <see cref="ClearOpenSets"/>, or until the transaction that starts the next lease.
    /// </summary>
    public void EndLease() => Flush([GateTable.Lease, GateTable.ArpLease, GateTable.AllOpen]);

    /// <summary>While no VIP is open.</summary>
    public void ClearOpenSets() => Flush(GateTable.OpenSets);

    public void Remove()
    {
        _layout = GateLayout.Empty;
        StartTransaction();
        _batch.DestroyTable(NftFamily.Inet);
        _batch.DestroyTable(NftFamily.Arp);
        _batch.Commit().OrThrow("remove the VIP filter");
    }

    /// <summary>Earlier versions kept the filter in a table of the family netdev.</summary>
    public void RemoveFormerTable()
    {
        if (!_batch.HasTable(NftFamily.Netdev))
            return; // a transaction that fails would cost an RCU grace period
        StartTransaction();
        _batch.DeleteTable(NftFamily.Netdev);
        _ = _batch.Commit();
    }

    private void StartTransaction()
    {
        _staged = null;
        _batch.Start();
    }

    private void Flush(ReadOnlySpan<NftSet> sets)
    {
        StartTransaction();
        foreach (var set in sets)
            _batch.Flush(set);
        if (_batch.Commit().Errno != 0)
            SetTimeout(Change.Rewrite, end: 0);
    }

    // A timeout counts from the moment at which the kernel gets it. After a slow call it is set again, shorter by twice the delay seen:
    // that ends after a few rounds at any load, with a timeout within the lease or with none.
    private void SetTimeout(Change change, long end, List<IPAddress>? added = null)
    {
        // Without a layout, the tables may be those of the process before this one, with VIPs that are unknown here.
        if (change != Change.Renew || added is not null)
            _allOpen = _layout.Vips.Count > 0 && _layout.Vips.Keys.All(open.Contains);
        long allowance = 0;
        var outlasts = false;
        while (true)
        {
            var before = clock();
            var left = open.Count == 0 || end <= before ? 0 : end - before - allowance;
            var milliseconds = left < GateLease.Shortest.Ticks ? 0 : (ulong)(left / TimeSpan.TicksPerMillisecond);
            if (milliseconds == 0 && change == Change.Renew && added is null && !outlasts && end > before)
                return; // the timeout that is running ends sooner
            var answer = Commit(change, milliseconds, added);
            if (answer.Errno != 0 && change != Change.Rewrite)
            {
                (change, added) = (Change.Rewrite, null);
                continue;
            }

            answer.OrThrow("install the VIP filter");
            var took = clock() - before;
            if (milliseconds == 0 || took <= allowance + Tolerance)
                return;
            // Writing many elements is slow by itself; the timeout alone is not.
            if (change == Change.Renew && added is null)
                allowance = Math.Max(2 * allowance, Math.Min(2 * took, left / 4));
            (change, added, outlasts) = (Change.Renew, null, true);
        }
    }

    /// <param name="milliseconds">Zero: no lease.</param>
    private NetlinkAnswer Commit(Change change, ulong milliseconds, List<IPAddress>? added)
    {
        StartTransaction();
        if (change == Change.Rewrite)
        {
            WriteTables(_batch);
        }
        else if (change is Change.Start or Change.StartStaged)
        {
            _batch.Flush(GateTable.Lease);
            _batch.Flush(GateTable.ArpLease);
            foreach (var set in change == Change.Start ? GateTable.OpenSets : [])
                _batch.Flush(set);
        }
        else
        {
            WriteLease(NftConstants.DeleteElement, 0);
        }

        for (var i = 0; added is not null && i < GateTable.OpenSets.Length; i++)
            _batch.Elements(NftConstants.NewElement, GateTable.OpenSets[i], added);
        if (change != Change.Rewrite)
            _batch.Flush(GateTable.AllOpen);
        if (milliseconds != 0)
        {
            // The copy first, so that its timeout does not end later.
            foreach (var ip in _allOpen ? GateTable.Versions : [])
                _batch.Element(NftConstants.NewElement, GateTable.AllOpen, [ip.Protocol], milliseconds);
            WriteLease(NftConstants.NewElement, milliseconds);
        }

        return _batch.Commit();
    }

    private void WriteLease(ushort message, ulong milliseconds)
    {
        _batch.Element(message, GateTable.Lease, [GateTable.V4.Protocol], milliseconds);
        _batch.Element(message, GateTable.Lease, [GateTable.V6.Protocol], milliseconds);
        _batch.Element(message, GateTable.ArpLease, [0x08, 0x00], milliseconds); // ETH_P_IP
    }

    private void WriteTables(NftBatch batch)
    {
        foreach (var family in (NftFamily[])[NftFamily.Inet, NftFamily.Arp])
        {
            batch.DestroyTable(family);
            batch.Table(family);
        }

        foreach (var set in GateTable.Sets)
            batch.Set(set);
        GateRules.Write(batch, _layout);
        foreach (var set in GateTable.HeldSets)
            batch.Elements(NftConstants.NewElement, set, _layout.Vips.Keys);
        foreach (var set in GateTable.OpenSets)
            batch.Elements(NftConstants.NewElement, set, open);
        foreach (var ip in GateTable.Versions)
            batch.Elements(NftConstants.NewElement, ip.Served, _layout.Vips.Where(vip => vip.Value.Served).Select(vip => vip.Key));
        foreach (var ip in GateTable.Versions)
            batch.Elements(NftConstants.NewElement, ip.Routed, _layout.Vips.Where(v => v.Value.Inlet is not null).Select(v => v.Key));
        foreach (var director in _layout.Directors)
            batch.Element(NftConstants.NewElement, GateTable.Directors, director.GetAddressBytes());
    }
}
