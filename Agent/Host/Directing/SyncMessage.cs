using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>A connection entry as the kernel's backup daemon needs it.</summary>
/// <param name="Protocol">The IP protocol number; 0 for the template of a firewall mark.</param>
/// <param name="Flags">IP_VS_CONN_F_* of linux/ip_vs.h.</param>
internal sealed record SyncEntry(IpvsConnection Connection, byte Protocol, uint Flags, ushort State, uint Mark, uint TimeoutSeconds);

internal enum SyncMarkerKind : byte
{
    Request = 1,
    Begin = 2,
    End = 3,

    /// <summary>Has the sender's name in place of a group.</summary>
    Hello = 4,
}

/// <summary>What agents send to each other around a transfer.</summary>
/// <param name="Messages">For the end: how many messages with entries were sent since the beginning.</param>
internal sealed record SyncMarker(SyncMarkerKind Kind, string Group = "", uint Messages = 0);

/// <summary>
/// Version 1 of the kernel's sync protocol (net/netfilter/ipvs/ip_vs_sync.c). A marker is a message without entries, which the kernel
/// never sends and whose remaining bytes it ignores.
/// </summary>
internal static class SyncMessage
{
    private const int HeaderLength = 8;
    private const int FixedLength = 24;
    private const int MarkerLength = 9;

    private static ReadOnlySpan<byte> MarkerMagic => "CPT1"u8;

    /// <param name="maxLength">Of one message; it holds one entry in any case.</param>
    public static IEnumerable<byte[]> Of(IEnumerable<SyncEntry> entries, int syncId, int maxLength)
    {
        var (body, count) = (new List<byte>(), 0);
        foreach (var entry in entries.Select(Encode))
        {
            if (count > 0 && (count == byte.MaxValue || HeaderLength + body.Count + entry.Length > maxLength))
            {
                yield return Message(syncId, count, [.. body]);
                (body, count) = ([], 0);
            }

            body.AddRange(entry);
            count++;
        }

        if (count > 0)
            yield return Message(syncId, count, [.. body]);
    }

    public static byte[] Of(SyncMarker marker, int syncId)
    {
        byte[] body = [.. MarkerMagic, (byte)marker.Kind, 0, 0, 0, 0, .. Encoding.UTF8.GetBytes(marker.Group)];
        BinaryPrimitives.WriteUInt32BigEndian(body.AsSpan(5), marker.Messages);
        return Message(syncId, 0, body);
    }

    /// <summary>Null for entries, for another sync id, and for anything else.</summary>
    public static SyncMarker? ReadMarker(ReadOnlySpan<byte> message, int syncId)
    {
        if (message.Length < HeaderLength + MarkerLength || message[1] != syncId || message[4] != 0)
            return null;
        var body = message[HeaderLength..];
        return body.StartsWith(MarkerMagic)
            ? new((SyncMarkerKind)body[4], Encoding.UTF8.GetString(body[MarkerLength..]), BinaryPrimitives.ReadUInt32BigEndian(body[5..]))
            : null;
    }

    private static byte[] Message(int syncId, int entries, ReadOnlySpan<byte> body)
    {
        byte[] message = [0, (byte)syncId, 0, 0, (byte)entries, 1, 0, 0, .. body];
        BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(2), (ushort)message.Length);
        return message;
    }

    private static byte[] Encode(SyncEntry entry)
    {
        var (client, service, server) = (entry.Connection.Client, entry.Connection.Virtual, entry.Connection.Destination);
        byte[] bytes =
        [
            .. new byte[FixedLength],
            .. client.Address.GetAddressBytes(), .. service.Address.GetAddressBytes(), .. server.Address.GetAddressBytes(),
        ];
        bytes[0] = client.AddressFamily is AddressFamily.InterNetworkV6 ? (byte)1 : (byte)0;
        bytes[1] = entry.Protocol;
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(2), (ushort)bytes.Length);
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(4), entry.Flags);
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(8), entry.State);
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(10), (ushort)client.Port);
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(12), (ushort)service.Port);
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(14), (ushort)server.Port);
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(16), entry.Mark);
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(20), entry.TimeoutSeconds);
        return bytes;
    }
}
