using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterPortal.Agent.Host.Tests.Heartbeat;

public sealed class PieceAssemblerTests
{
    private readonly byte[] _whole = new byte[HeartbeatCodec.MaxLength];
    private readonly Agent.Core.Model.Instant _now = LeaseClock.Now;

    /// <summary>The heartbeats differ in one byte of each piece and many have the same length: a mixture would look plausible.</summary>
    [Fact]
    public void Exactly_the_heartbeats_whose_pieces_all_came_on_one_path_are_delivered() =>
        Prop.ForAll(Gen.Choose(0, int.MaxValue - 1).ToArbitrary(), seed =>
        {
            var random = new Random(seed);
            int[] lengths = [1_121, 2_200, 2_201, random.Next(1_121, 9_000), HeartbeatCodec.MaxLength];
            var sent = Enumerable.Range(0, 12).Select(i => Body(lengths[random.Next(lengths.Length)], i)).ToList();
            var loss = random.Next(3) * 0.2;
            var arriving = sent.SelectMany((body, i) => Pieces(body).SelectMany(piece => Enumerable.Range(0, 4)
                .Where(_ => random.NextDouble() >= loss).Select(copy => (Heartbeat: i, Path: copy % 2, Piece: piece)))).ToArray();
            random.Shuffle(arriving);

            var (assembler, delivered) = (new PieceAssembler(), new HashSet<(int, int)>());
            foreach (var (heartbeat, path, piece) in arriving)
            {
                if (Take(assembler, piece, path) is not (> 0 and var length))
                    continue;
                Assert.True(_whole.AsSpan(0, length).SequenceEqual(sent[heartbeat]));
                delivered.Add((heartbeat, path));
            }

            var complete = arriving.Distinct().CountBy(a => (a.Heartbeat, a.Path))
                .Where(c => c.Value == HeartbeatPiece.CountFor(sent[c.Key.Heartbeat].Length)).Select(c => c.Key);
            Assert.Equal(complete.Order(), delivered.Order());
        }).Check(Cases.Of(150));

    [Fact]
    public void A_damaged_piece_never_yields_other_bytes() => Prop.ForAll(Gen.Choose(0, int.MaxValue - 1).ToArbitrary(), seed =>
    {
        var (random, assembler) = (new Random(seed), new PieceAssembler());
        var pieces = Pieces(Body(3_000, 1));
        var at = random.Next(pieces.Length);
        if (random.Next(4) == 0)
            pieces[at] = pieces[at][..random.Next(pieces[at].Length)];
        else
            pieces[at][random.Next(30)] ^= (byte)random.Next(1, 256);
        Assert.All(pieces, piece => Assert.Equal(0, Take(assembler, piece)));
    }).Check(Cases.Of(1_000));

    [Fact]
    public void Unfinished_heartbeats_are_limited_in_number_and_in_time()
    {
        var assembler = new PieceAssembler();
        for (var i = 0; i < 1_000; i++)
            Take(assembler, Pieces(Body(2_000 + i, 0))[0]);
        Assert.Equal(PieceAssembler.MostUnfinished, assembler.Count);
        var pieces = Pieces(Body(2_000, 1));
        Assert.Equal([0, 2_000, 0], new[] { pieces[1], pieces[0], pieces[0] }.Select(piece => Take(assembler, piece)).ToList());
        Assert.Equal(0, Take(assembler, pieces[1], after: PieceAssembler.Patience));
        Assert.Equal(1, assembler.Count);
    }

    private static byte[] Body(int length, int mark)
    {
        var body = new byte[length];
        for (var i = 0; i < length; i += HeartbeatPiece.ContentLength)
            body[i] = (byte)mark;
        return body;
    }

    private static byte[][] Pieces(byte[] body)
    {
        var (buffer, digest) = (new byte[HeartbeatPiece.LongestBody], HeartbeatPiece.DigestOf(body));
        return [.. Enumerable.Range(0, HeartbeatPiece.CountFor(body.Length)).Select(i =>
            buffer[..HeartbeatPiece.Write(body, digest, i, buffer)])];
    }

    private int Take(PieceAssembler assembler, byte[] body, int path = 0, TimeSpan after = default) =>
        HeartbeatPiece.TryRead(body, out var piece) ? assembler.Take(piece, path, _now + after, _whole) : 0;
}
