using ClusterPortal.Agent.Host.Peers.Heartbeat;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterPortal.Agent.Host.Tests.Heartbeat;

public sealed class SerialFrameTests
{
    private readonly byte[] _packet = new byte[PacketGate.BufferLength];

    [Fact]
    public void The_checksum_is_crc_32c() => Assert.Equal(0xE3069283, SerialFrame.Checksum("123456789"u8)); // the check value of CRC-32/ISCSI

    [Fact]
    public void Every_packet_comes_out_as_it_went_in_whatever_noise_lies_between() =>
        Prop.ForAll<byte[][], byte[]>((packets, noise) =>
        {
            var reader = new SerialFrame.Reader();
            var whole = packets.Where(p => p.Length > 0).ToList();
            // Noise may not itself end in an escape: that would eat the flag that follows, and one packet with it.
            var between = noise.Where(b => b is not (0x7d or 0x7e)).ToArray();
            var came = new List<byte[]>();
            foreach (var packet in whole)
                came.AddRange(Read(reader, [.. between, .. Frame(packet)]));
            return came.Count == whole.Count && came.Zip(whole).All(pair => pair.First.SequenceEqual(pair.Second));
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void A_flipped_bit_is_noise()
    {
        var frame = Frame([1, 2, 3, 4]);
        for (var bit = 8; bit < (frame.Length - 1) * 8; bit++)
        {
            var damaged = (byte[])frame.Clone();
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Empty(Read(new SerialFrame.Reader(), damaged));
        }
    }

    private static byte[] Frame(byte[] packet)
    {
        var frame = new byte[SerialFrame.LongestOf(packet.Length)];
        return frame[..SerialFrame.Write(packet, frame)];
    }

    private List<byte[]> Read(SerialFrame.Reader reader, byte[] bytes)
    {
        var packets = new List<byte[]>();
        foreach (var one in bytes)
        {
            if (reader.Take(one, _packet) is >= 0 and var length)
                packets.Add(_packet[..length]);
        }

        return packets;
    }
}
