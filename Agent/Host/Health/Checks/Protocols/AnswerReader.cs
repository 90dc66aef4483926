using System.Buffers.Binary;
using System.Text;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>Reads a binary answer from front to back. One that ends too early is a <see cref="CheckFailedException"/>.</summary>
internal ref struct AnswerReader(ReadOnlySpan<byte> answer)
{
    private ReadOnlySpan<byte> _rest = answer;

    public readonly int Left => _rest.Length;

    public byte Byte() => Bytes(1)[0];

    /// <summary>In network order.</summary>
    public ushort UInt16() => BinaryPrimitives.ReadUInt16BigEndian(Bytes(2));

    /// <summary>In network order.</summary>
    public int Int32() => BinaryPrimitives.ReadInt32BigEndian(Bytes(4));

    public ReadOnlySpan<byte> Bytes(int count)
    {
        if (count < 0 || count > _rest.Length)
            throw new CheckFailedException($"the response is truncated");
        var taken = _rest[..count];
        _rest = _rest[count..];
        return taken;
    }

    /// <summary>Text up to a zero byte, which is passed over.</summary>
    public string Text()
    {
        var length = _rest.IndexOf((byte)0);
        var text = Encoding.UTF8.GetString(Bytes(length));
        Bytes(1);
        return text;
    }
}
