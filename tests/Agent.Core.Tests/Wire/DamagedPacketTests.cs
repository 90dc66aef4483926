using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Tests.Simulation;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Agent.Simulation;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Core.Tests.Wire;

/// <summary>
/// Packets damaged at random, those that are still packets damaged again: the seal refuses all of them; without it the decoder refuses or reads one meaning,
/// and a node that hears what is left goes on.
/// </summary>
public sealed class DamagedPacketTests(ITestOutputHelper output)
{
    private const int CorpusMost = 2_000;

    private static readonly int Executions = Exhaustive.Wanted ? 20_000_000 : 100_000;
    private static readonly byte[] Edges = [0, 1, 0x3F, 0x40, 0x7F, 0x80, 0xFE, 0xFF];

    [Fact]
    public void Nothing_but_a_refusal_comes_of_them()
    {
        var random = new Prng(1);
        var (roster, buffer) = (Packets.Roster(3), new byte[HeartbeatCodec.MaxLength]);
        var corpus = new List<byte[]>();
        foreach (var packet in (Heartbeat[])[Packets.First, Packets.Takeover, Packets.Boot])
            corpus.Add(buffer[..HeartbeatCodec.Encode(packet, roster, buffer)]);
        var (listener, reader) = (new Listener(), new HeartbeatReader(roster));
        int refused = 0, read = 0;
        for (var i = 0; i < Executions; i++)
        {
            var whole = random.Pick(corpus);
            var bytes = Damage(random, whole, random.Pick(corpus));
            var heard = HeartbeatCodec.Decode(bytes, roster, out var refusal);
            Assert.True(heard is null == refusal is not null, Convert.ToHexString(bytes));
            reader.Read(whole, out _); // what it remembers must change nothing
            var remembering = reader.Read(bytes, out var alike);
            Assert.Equal(refusal, alike);
            if (heard is null)
            {
                refused++;
                continue;
            }

            read++;
            Assert.Equal(Packets.Text(heard), Packets.Text(remembering!));
            var again = buffer[..HeartbeatCodec.Encode(heard, roster, buffer)];
            Assert.Equal(Packets.Text(heard), Packets.Text(HeartbeatCodec.Decode(again, roster, out _)!));
            listener.Hear(heard);
            if (corpus.Count < CorpusMost)
                corpus.Add(bytes);
            else
                corpus[random.Below(CorpusMost)] = bytes;
        }

        output.WriteLine($"{Executions} damaged packets: {refused} refused, {read} read");
        Assert.InRange(read, Executions / 100, Executions / 2);
    }

    [Fact]
    public void The_seal_refuses_every_one()
    {
        var random = new Prng(2);
        var sealedPacket = PacketSealTests.Sealed("a heartbeat"u8, PacketSealTests.Key);
        for (var i = 0; i < Executions / 10; i++)
        {
            var bytes = Damage(random, sealedPacket, sealedPacket);
            Assert.Equal(bytes.AsSpan().SequenceEqual(sealedPacket), PacketSeal.Open(bytes, PacketSealTests.Cluster, [PacketSealTests.Key], out _, out _));
        }
    }

    private static byte[] Damage(Prng random, byte[] packet, byte[] other)
    {
        var bytes = packet.ToList();
        for (var left = 1 + random.Below(3); left > 0; left--)
        {
            var at = random.Below(bytes.Count + 1);
            var length = Math.Min(1 + random.Below(8), bytes.Count - at);
            switch (random.Below(6))
            {
                case 0 when length > 0:
                    bytes[at] ^= (byte)(1 << random.Below(8));
                    break;
                case 1 when length > 0:
                    bytes[at] = random.Pick(Edges);
                    break;
                case 2:
                    bytes.RemoveRange(at, length);
                    break;
                case 3:
                    bytes.InsertRange(at, bytes.GetRange(at, length));
                    break;
                case 4:
                    bytes.InsertRange(at, other.Skip(random.Below(other.Length)).Take(1 + random.Below(8)));
                    break;
                default:
                    bytes.Insert(at, (byte)random.Next());
                    break;
            }
        }

        return [.. bytes.Take(HeartbeatCodec.MaxLength)];
    }

    /// <summary>A node that hears what only a holder of the key could send: it may be misled, not stopped.</summary>
    private sealed class Listener
    {
        private readonly List<Effect> _effects = [];
        private ClusterNode _node = Start(new Instant(0));
        private Instant _now = new(0);
        private int _heard;

        public void Hear(Heartbeat packet)
        {
            if (++_heard % 5_000 == 0)
                _node = Start(_now);
            _now += TimeSpan.FromMilliseconds(10);
            _node.Step(new PacketReceived(packet, 0), _now, _effects);
            if (_node.NextDeadline <= _now)
                _node.Step(Tick.Instance, _now, _effects);
            _effects.Clear();
        }

        private static ClusterNode Start(Instant now) => new(
            new NodeStart { Name = "host3", Incarnation = 0x3333333333333333, Topology = Lab.Hosts(3), Revision = 1, RevisionHash = 1 }, now);
    }
}
