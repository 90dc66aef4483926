using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

internal enum DnsType : ushort
{
    A = 1,
    Ns = 2,
    Ptr = 12,
    Aaaa = 28,
}

/// <param name="Code">The response code; 0: no error.</param>
/// <param name="Records">Addresses and names, as text.</param>
internal sealed record DnsReply(int Code, IReadOnlyList<string> Records);

/// <summary>Questions and replies of DNS (RFC 1035, 4.1). Pure.</summary>
internal static class DnsMessage
{
    private const ushort ClassInternet = 1;
    private const int HeaderLength = 12;

    /// <summary>Real names need one or two.</summary>
    private const int MostJumps = 16;

    public static byte[] Question(ushort id, string name, DnsType type)
    {
        List<byte> question = [(byte)(id >> 8), (byte)id, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]; // recursion desired, one question
        foreach (var label in name.Split('.', StringSplitOptions.RemoveEmptyEntries))
        {
            question.Add((byte)label.Length);
            question.AddRange(Encoding.ASCII.GetBytes(label));
        }
        return [.. question, 0, 0, (byte)type, 0, (byte)ClassInternet];
    }

    /// <summary>The name under which the name of an address stands (RFC 1035, 3.5; RFC 3596, 2.5).</summary>
    public static string ReverseName(IPAddress address)
    {
        var bytes = address.GetAddressBytes().Reverse();
        return address.AddressFamily == AddressFamily.InterNetwork
            ? string.Join('.', bytes) + ".in-addr.arpa"
            : string.Join('.', bytes.SelectMany(b => new[] { $"{b & 15:x}", $"{b >> 4:x}" })) + ".ip6.arpa";
    }

    /// <summary>Null: it is no reply to that question.</summary>
    public static DnsReply? Read(ReadOnlySpan<byte> message, ushort id)
    {
        var reader = new AnswerReader(message);
        if (message.Length < HeaderLength || reader.UInt16() != id || reader.UInt16() is var flags && (flags & 0x8000) == 0)
            return null;
        var (questions, answers) = (reader.UInt16(), reader.UInt16());
        reader.Bytes(4);
        for (var i = 0; i < questions; i++)
        {
            Name(message, ref reader);
            reader.Bytes(4);
        }
        var records = new List<string>();
        for (var i = 0; i < answers; i++)
        {
            Name(message, ref reader);
            var type = (DnsType)reader.UInt16();
            reader.Bytes(6); // class, time to live
            var length = reader.UInt16();
            var data = reader;
            reader.Bytes(length);
            if (type is DnsType.Ptr)
                records.Add(Name(message, ref data));
            else if (type is DnsType.A && length == 4 || type is DnsType.Aaaa && length == 16)
                records.Add(new IPAddress(data.Bytes(length)).ToString());
        }
        return new DnsReply(flags & 15, records);
    }

    /// <summary>Reads a name, whose end may stand elsewhere in the message (RFC 1035, 4.1.4).</summary>
    private static string Name(ReadOnlySpan<byte> message, ref AnswerReader reader, int jumps = 0)
    {
        var name = new StringBuilder();
        while (reader.Byte() is var length and > 0)
        {
            if (name.Length > 0)
                name.Append('.');
            if (length < 0xC0)
            {
                name.Append(Encoding.ASCII.GetString(reader.Bytes(length)));
                continue;
            }
            if (jumps == MostJumps)
                throw new CheckFailedException($"a DNS name has a compression loop");
            var elsewhere = new AnswerReader(message);
            elsewhere.Bytes((length & 0x3F) << 8 | reader.Byte());
            return name.Append(Name(message, ref elsewhere, jumps + 1)).ToString();
        }
        return name.ToString();
    }
}
