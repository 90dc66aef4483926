using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// A packet on its way. Receivers whose rosters are alike read the same thing in it, so it is decoded once for all of them: nobody changes
/// a heartbeat.
/// </summary>
public sealed class Datagram(byte[] bytes, uint key)
{
    private HeartbeatReader? _readBy;
    private Heartbeat? _reading;

    public ReadOnlySpan<byte> Bytes => bytes;

    /// <value>The number of the key that it is sealed with.</value>
    public uint Key => key;

    /// <value>The machine that gets a reply, if the bytes do not name it.</value>
    public int From { get; init; } = -1;

    /// <summary>Null: the sender is unknown to this reader.</summary>
    /// <exception cref="InvariantException">What one node encodes another must be able to read.</exception>
    public Heartbeat? Read(HeartbeatReader reader)
    {
        if (reader == _readBy)
            return _reading;
        (_readBy, _reading) = (reader, reader.Read(bytes, out var refusal));
        return refusal is null or HeartbeatCodec.UnknownSender ? _reading : throw new InvariantException($"a packet is refused as {refusal}");
    }
}
