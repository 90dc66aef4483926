using System.Buffers;
using System.Numerics;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>
/// Puts heartbeats together from pieces whose seal has been checked. It delivers only bytes that a member sent as one heartbeat;
/// whether that heartbeat is fresh is for the core to judge, as with a whole one. Not thread-safe.
/// </summary>
internal sealed class PieceAssembler
{
    /// <summary>Two for each peer of the largest cluster on two paths; of 64 kB at most, so 16 MB in all.</summary>
    public const int MostUnfinished = 256;

    /// <summary>Pieces leave back to back: what is missing after this long is lost.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly List<Unfinished> _unfinished = []; // oldest first

    public int Count => _unfinished.Count;

    /// <value>Heartbeats that were given up for a missing piece.</value>
    public long Abandoned { get; private set; }

    /// <summary>The length of the heartbeat that this piece completes, written to <paramref name="whole"/>; else 0.</summary>
    /// <param name="path">Each path has to deliver every piece itself, or it would count as working when it does not.</param>
    public int Take(in HeartbeatPiece piece, int path, Instant now, Span<byte> whole)
    {
        while (_unfinished.Count > 0 && _unfinished[0].Until <= now)
            AbandonOldest();
        var at = Find(piece, path, now);
        var (heartbeat, bit) = (_unfinished[at], 1UL << piece.Index);
        piece.Content.CopyTo(heartbeat.Bytes.AsSpan(piece.Index * HeartbeatPiece.ContentLength));
        _unfinished[at] = heartbeat with { Have = heartbeat.Have | bit };
        if (BitOperations.PopCount(heartbeat.Have | bit) < HeartbeatPiece.CountFor(piece.Length))
            return 0;
        var bytes = heartbeat.Bytes.AsSpan(0, piece.Length);
        var sound = HeartbeatPiece.DigestOf(bytes) == piece.Digest && bytes.TryCopyTo(whole);
        Remove(at);
        return sound ? piece.Length : 0;
    }

    private int Find(in HeartbeatPiece piece, int path, Instant now)
    {
        for (var i = _unfinished.Count - 1; i >= 0; i--)
        {
            if (_unfinished[i] is var known && known.Digest == piece.Digest && known.Length == piece.Length && known.Path == path)
                return i;
        }

        if (_unfinished.Count == MostUnfinished)
            AbandonOldest();
        _unfinished.Add(new Unfinished(piece.Digest, piece.Length, path, now + Patience, ArrayPool<byte>.Shared.Rent(piece.Length),
            Have: 0));
        return _unfinished.Count - 1;
    }

    private void AbandonOldest()
    {
        Abandoned++;
        Remove(0);
    }

    private void Remove(int at)
    {
        ArrayPool<byte>.Shared.Return(_unfinished[at].Bytes);
        _unfinished.RemoveAt(at);
    }

    /// <param name="Have">A bit for each piece that came; a length of 16 bits makes 60 pieces at most.</param>
    private readonly record struct Unfinished(UInt128 Digest, int Length, int Path, Instant Until, byte[] Bytes, ulong Have);
}
