using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Shared.Ipvs;

/// <summary>
/// The order in which ipvsadm lists (libipvs, ipvs_cmp_services and ipvs_cmp_dests). It compares by the sign of a 32-bit difference, which is no
/// order where addresses lie far apart: 192.0.2.1 comes before 10.0.0.1, and a third may stand anywhere. So the result depends on the way of
/// sorting too, and that is glibc's qsort: a merge sort from the top.
/// </summary>
public static class IpvsadmOrder
{
    public static IpvsTable Sort(IpvsTable table)
    {
        var services = Sort(table.Services, (a, b) => Compare(a.Service.Key, b.Service.Key));
        return new IpvsTable([.. services.Select(s => s with { Destinations = Sort(s.Destinations, (a, b) => Compare(a.Key.Address, a.Key.Port, b.Key.Address, b.Key.Port)) })]);
    }

    private static IReadOnlyList<T> Sort<T>(IReadOnlyList<T> items, Func<T, T, int> compare)
    {
        if (items.Count < 2)
            return items;
        var half = items.Count / 2;
        var first = Sort([.. items.Take(half)], compare);
        var second = Sort([.. items.Skip(half)], compare);
        var merged = new List<T>(items.Count);
        int i = 0, j = 0;
        while (i < first.Count && j < second.Count)
            merged.Add(compare(first[i], second[j]) <= 0 ? first[i++] : second[j++]);
        merged.AddRange(first.Skip(i));
        merged.AddRange(second.Skip(j));
        return merged;
    }

    private static int Compare(IpvsServiceKey a, IpvsServiceKey b)
    {
        var order = unchecked((int)(a.Fwmark - b.Fwmark));
        if (order == 0)
            order = a.Ipv6.CompareTo(b.Ipv6);
        if (order == 0)
            order = (int)a.Protocol - (int)b.Protocol;
        return order != 0 || a.Address is null ? order : Compare(a.Address, a.Port, b.Address!, b.Port);
    }

    private static int Compare(IPAddress a, ushort portA, IPAddress b, ushort portB)
    {
        Span<byte> x = stackalloc byte[16], y = stackalloc byte[16];
        a.TryWriteBytes(x, out var length);
        b.TryWriteBytes(y, out _);
        // As many words as the first one's family has.
        for (var at = 0; at < (a.AddressFamily is AddressFamily.InterNetworkV6 ? length : 4); at += 4)
        {
            var order = unchecked((int)(BinaryPrimitives.ReadUInt32BigEndian(x[at..]) - BinaryPrimitives.ReadUInt32BigEndian(y[at..])));
            if (order != 0)
                return order;
        }

        return portA - portB;
    }
}
