using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.Peers.Revisions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Revisions;

/// <summary>Two members on a network in memory that loses what it is told to lose.</summary>
public sealed class RevisionExchangeTests : IDisposable
{
    private readonly Samples _samples = new();
    private readonly KeyRing _keys = Samples.Keys();
    private readonly Queue<(bool ToBehind, byte[] Body)> _wire = new();
    private readonly RevisionExchange _ahead;
    private readonly RevisionExchange _behind;
    private ReadOnlyMemory<byte>? _received;
    private bool _portalIsAway = true;
    private int _sent;

    public RevisionExchangeTests()
    {
        _ahead = new RevisionExchange("a", () => true, (_, body) => _wire.Enqueue((true, body.ToArray())),
            (_, _) => Assert.Fail("nobody is ahead of a"));
        _behind = new RevisionExchange("b", () => _portalIsAway, (_, body) => _wire.Enqueue((false, body.ToArray())),
            (parcel, _) => _received = parcel);
    }

    public void Dispose() => _samples.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    [InlineData(40)]
    public void A_revision_arrives_whole_whatever_is_lost(int lossPercent)
    {
        var revision = _samples.Revision(7, topology: Large());
        var parcel = ParcelPacking.Pack(revision, _keys)!;
        Assert.True(parcel.Bytes.Length > 20 * RevisionMessage.PieceLength);
        _ahead.Hold(parcel);

        Play(parcel, TimeSpan.FromMinutes(5), lossPercent);

        Assert.NotNull(_received);
        Assert.Equal(revision, ParcelPacking.Unpack(_received.Value.Span, _keys));
        if (lossPercent == 0)
            Assert.InRange(_sent, 20, 30 + (parcel.Bytes.Length / 900)); // pieces and a question for each eight
    }

    [Fact]
    public void Nobody_asks_while_the_portal_is_there()
    {
        var parcel = ParcelPacking.Pack(_samples.Revision(7), _keys)!;
        _ahead.Hold(parcel);
        _portalIsAway = false;
        Play(parcel, TimeSpan.FromMinutes(1), lossPercent: 0);
        Assert.Equal(0, _sent);
    }

    [Fact]
    public void Who_holds_the_same_or_a_newer_one_asks_for_none()
    {
        var parcel = ParcelPacking.Pack(_samples.Revision(7), _keys)!;
        _ahead.Hold(parcel);
        _behind.Hold(parcel with { Number = 8 });
        Play(parcel, TimeSpan.FromMinutes(1), lossPercent: 0);
        Assert.Equal(0, _sent);
    }

    [Fact]
    public void A_parcel_of_another_ring_or_with_a_flipped_bit_is_none()
    {
        var bytes = ParcelPacking.Pack(_samples.Revision(), _keys)!.Bytes.ToArray();
        Assert.Null(ParcelPacking.Unpack(bytes, Samples.Keys()));
        bytes[^1] ^= 1;
        Assert.Null(ParcelPacking.Unpack(bytes, _keys));
        Assert.Null(ParcelPacking.Unpack([], _keys));
    }

    // A heartbeat every half second, a millisecond for each turn of the wire.
    private void Play(RevisionParcel parcel, TimeSpan longest, int lossPercent)
    {
        var random = new Random(1);
        for (var ms = 0; ms < longest.TotalMilliseconds && _received is null; ms++)
        {
            var now = new Instant(ms * TimeSpan.TicksPerMillisecond);
            if (ms % 500 == 0)
                _behind.Heard("a", parcel.Number, parcel.Hash, path: 0, now);
            _behind.Work(now);
            for (var waiting = _wire.Count; waiting > 0; waiting--)
            {
                var (toBehind, body) = _wire.Dequeue();
                _sent++;
                if (random.Next(100) >= lossPercent)
                    Assert.True((toBehind ? _behind : _ahead).Take(body, path: 0, now));
            }
        }
    }

    // Names that do not compress away.
    private static ClusterTopology Large()
    {
        var random = new Random(2);
        var names = Enumerable.Range(0, 2_500).Select(_ => Convert.ToHexString(BitConverter.GetBytes(random.NextInt64())));
        return Samples.Pair() with { Groups = [.. names.Select(name => new Group { Name = name })] };
    }
}
