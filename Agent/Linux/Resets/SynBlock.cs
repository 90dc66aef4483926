using System.Net;
using ClusterPortal.Agent.Linux.Gate;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Resets;

/// <summary>
/// Drops new TCP connections to local sockets on some addresses; their clients try again after a second. The block expires in the kernel,
/// so a dead agent leaves only an empty table. For one thread.
/// </summary>
public sealed class SynBlock : IDisposable
{
    private const string Table = "clusterportal-leaving", Chain = "input";
    private const byte Tcp = 6, FlagsAt = 13, Syn = 0x02, SynWithEcn = 0xc2;
    private const int BytesForRules = 8_192, BytesForAnAddress = 128, AddressesAtOnce = 500;

    /// <summary>After IPVS has taken its packets.</summary>
    private static readonly (uint, int) Input = (1, 500);

    private readonly NetlinkSocket _socket = new(NetlinkConstants.Netfilter);
    private readonly NftBatch _batch;
    private bool _isSet;

    public SynBlock() => _batch = new NftBatch(_socket, Table, BytesForRules + (AddressesAtOnce * BytesForAnAddress));

    /// <summary>Replaces an earlier block. False: the kernel refuses, as it does without nftables.</summary>
    public bool TrySet(IEnumerable<IPAddress> addresses, TimeSpan longest)
    {
        _batch.Start();
        _batch.DestroyTable(NftFamily.Inet);
        _batch.Table(NftFamily.Inet);
        _batch.Chain(NftFamily.Inet, Chain, Input);
        foreach (var ip in GateTable.Versions)
            WriteRules(ip);
        foreach (var (i, key) in addresses.Select(address => address.GetAddressBytes()).Index())
        {
            if (i % AddressesAtOnce == AddressesAtOnce - 1)
            {
                _isSet |= _batch.Commit().Errno == 0;
                _batch.Start();
            }

            var set = key.Length == GateTable.V4.Held.KeyLength ? GateTable.V4.Held : GateTable.V6.Held;
            _batch.Element(NftConstants.NewElement, set, key, (ulong)longest.TotalMilliseconds);
        }

        return _isSet |= _batch.Commit().Errno == 0;
    }

    public void Lift()
    {
        if (!_isSet)
            return;
        _batch.Start();
        _batch.DestroyTable(NftFamily.Inet);
        _isSet = _batch.Commit().Errno != 0;
    }

    public void Dispose()
    {
        Lift();
        _socket.Dispose();
    }

    private void WriteRules(IpVersion ip)
    {
        _batch.Set(ip.Held with { Timeout = true });
        foreach (var flags in (byte[])[Syn, SynWithEcn])
        {
            GateRules.Add(_batch, Chain, NftConstants.Drop, rule =>
            {
                rule.MatchSet(ip, ip.Destination, ip.Held);
                rule.Match(PacketMeta.TransportProtocol, [Tcp]);
                rule.Match(PacketHeader.Transport, FlagsAt, [flags]);
            });
        }
    }
}
