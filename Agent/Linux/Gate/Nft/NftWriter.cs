using System.Net;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>Writes the steps of a transaction into a netlink batch.</summary>
internal sealed class NftWriter(NetlinkSocket socket, IReadOnlySet<IPAddress> open) : INftSets
{
    private const int BytesForRules = 48 * 1024;
    private const int BytesForAVip = 160;
    private const int BytesForAnInterface = 512;

    public NftBatch Batch { get; private set; } = new(socket, GateTable.Name, BytesForRules);

    public GateLayout Layout { get; private set; } = GateLayout.Empty;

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

    /// <summary>Between transactions, because it may replace the batch with a larger one.</summary>
    public void Use(GateLayout layout)
    {
        Layout = layout;
        var needed = BytesForRules + ((layout.Vips.Count + layout.Directors.Count) * BytesForAVip)
            + ((layout.ServedInterfaces().Count() + (4 * layout.Inlets().Count()) + layout.Ports.Count) * BytesForAnInterface);
        if (needed > Batch.Capacity)
            Batch = new NftBatch(socket, GateTable.Name, needed * 2);
    }

    public void Begin() => Batch.Start();

    public void ReplaceTables() => WriteTables(Batch);

    public void AddOpen(List<IPAddress> addresses) => WriteOpen(NftConstants.NewElement, addresses);

    public void DeleteOpen(List<IPAddress> addresses) => WriteOpen(NftConstants.DeleteElement, addresses);

    public void FlushOpen()
    {
        foreach (var set in GateTable.OpenSets)
            Batch.Flush(set);
    }

    public void AddLease(TimeSpan timeout) => WriteLease(NftConstants.NewElement, (ulong)timeout.TotalMilliseconds);

    public void DeleteLease() => WriteLease(NftConstants.DeleteElement, 0);

    public void FlushLease()
    {
        Batch.Flush(GateTable.Lease);
        Batch.Flush(GateTable.ArpLease);
    }

    public void AddAllOpen(TimeSpan timeout)
    {
        foreach (var ip in GateTable.Versions)
            Batch.Element(NftConstants.NewElement, GateTable.AllOpen, [ip.Protocol], (ulong)timeout.TotalMilliseconds);
    }

    public void FlushAllOpen() => Batch.Flush(GateTable.AllOpen);

    private void WriteOpen(ushort message, List<IPAddress> addresses)
    {
        foreach (var set in GateTable.OpenSets)
            Batch.Elements(message, set, addresses);
    }

    private void WriteLease(ushort message, ulong milliseconds)
    {
        Batch.Element(message, GateTable.Lease, [GateTable.V4.Protocol], milliseconds);
        Batch.Element(message, GateTable.Lease, [GateTable.V6.Protocol], milliseconds);
        Batch.Element(message, GateTable.ArpLease, [0x08, 0x00], milliseconds); // ETH_P_IP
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
        GateRules.Write(batch, Layout);
        foreach (var set in GateTable.HeldSets)
            batch.Elements(NftConstants.NewElement, set, Layout.Vips.Keys);
        foreach (var set in GateTable.OpenSets)
            batch.Elements(NftConstants.NewElement, set, open);
        foreach (var ip in GateTable.Versions)
            batch.Elements(NftConstants.NewElement, ip.Served, Layout.Vips.Where(vip => vip.Value.Served).Select(vip => vip.Key));
        foreach (var ip in GateTable.Versions)
            batch.Elements(NftConstants.NewElement, ip.Routed, Layout.Vips.Where(v => v.Value.Inlet is not null).Select(v => v.Key));
        foreach (var director in Layout.Directors)
            batch.Element(NftConstants.NewElement, GateTable.Directors, director.GetAddressBytes());
    }
}
