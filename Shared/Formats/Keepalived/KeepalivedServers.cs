using System.Net;
using System.Numerics;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Reads virtual_server blocks: where each listens. <see cref="KeepalivedPool"/> reads what stands inside.</summary>
internal sealed class KeepalivedServers(List<Statement> file, KeepalivedBudget budget, Func<string, string?> resolve)
{
    private const int MostInRange = 4_096;

    private readonly ILookup<string, Statement> _groups =
        file.Where(s => s.Name == "virtual_server_group").ToLookup(s => s.Value, StringComparer.Ordinal);

    /// <summary>One service; for a group, one for each of its addresses and marks.</summary>
    public IReadOnlyList<ImportedService> Read(Statement block)
    {
        var pool = new KeepalivedPool(block, resolve);
        var keys = Keys(block, pool.EffectiveProtocol).TakeWhile(_ => budget.Entries(block.Line, 1 + pool.Count)).ToList();
        block.Line.Applied($"A virtual service.");
        if (pool.Count == 0)
            block.Line.Warning(block.Column, WarningKind.AsBefore, $"This block is incomplete. Like keepalived, the import skips it.");
        else if (pool.Protocol is null && keys.Exists(key => key.Fwmark == 0))
            block.Line.Warning(block.Column, $"No protocol is set. As in keepalived, this is a UDP service.");
        if (pool.Count == 0 || budget.IsExhausted)
            return [];
        // keepalived makes a whole group persistent if one of its entries has no port.
        var allPorts = keys.Exists(key => key is { Fwmark: 0, Port: 0 });
        var onlyMarks = keys.TrueForAll(key => key.Fwmark != 0);
        if (block.Value == "group" && keys.Exists(key => key.Fwmark != 0) && block.Last("persistence_granularity") is { } mask)
            mask.Line.Warning(mask.Column, $"keepalived 2.2 may ignore this in a group that has a firewall mark. The import applies it.");
        return [.. keys.Select(key => pool.Build(key, allPorts, onlyMarks)).OfType<ImportedService>()];
    }

    /// <summary>An address, or a name from hosts, which keepalived 1.2 looked up.</summary>
    public static IPAddress? Host(string? text, Func<string, string?> resolve) =>
        KeepalivedValues.Host(text) ?? (text is null ? null : KeepalivedValues.Address(resolve(text)));

    /// <summary>Without a port: 0.</summary>
    public static int? Port(string? text) =>
        text is null ? 0 : KeepalivedValues.Integer(text) is >= 0 and <= 65_535 and var port ? (int)port : null;

    private IEnumerable<IpvsServiceKey> Keys(Statement block, IpvsProtocol protocol)
    {
        if (block.Value != "group")
            return Keys(block, skip: 1, protocol);
        if (_groups[block.Word(2) ?? ""].FirstOrDefault() is { } group)
            return group.Block.TakeWhile(_ => budget.Entries(block.Line, 1)).SelectMany(entry => Keys(entry, skip: 0, protocol));
        block.Line.Warning(block.Words[^1].Column, WarningKind.AsBefore,
            $"{block.Word(2)} is not defined in this file. Like keepalived, the import skips it.");
        return [];
    }

    /// <summary><c>address port</c>, <c>range port</c> or <c>fwmark N [inet|inet6]</c>.</summary>
    private IEnumerable<IpvsServiceKey> Keys(Statement at, int skip, IpvsProtocol protocol)
    {
        var (first, second) = (at.Word(skip) ?? "", at.Word(skip + 1));
        if (first == "fwmark" && KeepalivedValues.Integer(second) is > 0 and var mark)
            return [new IpvsServiceKey(IpvsProtocol.Tcp, null, 0, (uint)mark, Ipv6: at.Word(skip + 2) == "inet6")];
        if (Range(first, inGroup: skip == 0) is not var (start, count) || Port(second) is not { } port)
        {
            at.Line.Error(at.Column, $"A virtual server is an address and a port, fwmark and a number, or group and a name.");
            return [];
        }

        if (count > MostInRange)
            at.Line.Error(at.Words[skip].Column, $"A range may have at most {MostInRange} addresses. Use a firewall mark for more.");
        return Enumerable.Range(0, count > MostInRange ? 0 : (int)count)
            .Select(i => new IpvsServiceKey(protocol, Plus(start, i), (ushort)port, 0, start.IsIpv6()));
    }

    /// <summary>
    /// <c>192.0.2.10</c>, <c>192.0.2.10-20</c>, <c>192.0.2.250-192.0.3.5</c> or <c>192.0.2.8/29</c>, and the same in IPv6.
    /// </summary>
    private (IPAddress Start, BigInteger Count)? Range(string text, bool inGroup)
    {
        if (inGroup && text.Contains('/', StringComparison.Ordinal))
        {
            return IPNetwork.TryParse(text, out var network)
                ? (network.BaseAddress, BigInteger.One << ((network.BaseAddress.IsIpv6() ? 128 : 32) - network.PrefixLength))
                : null;
        }

        if (Host(text, resolve) is { } single)
            return (single, 1);
        if (text.Split('-') is not [var from, var to] || KeepalivedValues.Address(from) is not { } start)
            return null;
        var end = KeepalivedValues.Address(to) ?? KeepalivedValues.Address(from[..(from.LastIndexOfAny(['.', ':']) + 1)] + to);
        return end?.AddressFamily == start.AddressFamily && Number(end) >= Number(start) ? (start, Number(end) - Number(start) + 1) : null;
    }

    private static BigInteger Number(IPAddress address) => new(address.GetAddressBytes(), isUnsigned: true, isBigEndian: true);

    private static IPAddress Plus(IPAddress address, int offset)
    {
        var sum = (Number(address) + offset).ToByteArray(isUnsigned: true, isBigEndian: true);
        return new IPAddress([.. new byte[(address.IsIpv6() ? 16 : 4) - sum.Length], .. sum]);
    }
}
