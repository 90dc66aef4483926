using System.Text;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Revisions;

/// <summary>Sends a body on one path to whoever hears it there.</summary>
public delegate void BodySender(int path, ReadOnlySpan<byte> body);

/// <summary>
/// Revisions passed between members while the portal is away: who hears in a heartbeat of a newer one asks that member for it, some pieces
/// at a time. Whether it may be held is for the receiver of the whole to judge. No clock and no I/O of its own; used by the loop's thread alone.
/// </summary>
/// <param name="node">This node's name.</param>
/// <param name="portalIsAway">While it is there, it decides who gets which revision when.</param>
/// <param name="received">A whole parcel, not yet looked into, and the node that sent it.</param>
public sealed class RevisionExchange(string node, Func<bool> portalIsAway, BodySender send, Action<ReadOnlyMemory<byte>, string> received)
{
    /// <summary>Pieces sent for one question.</summary>
    private const int Burst = 8;

    /// <summary>Questions without an answer before another member may be asked.</summary>
    private const int MostQuestions = 10;

    /// <summary>How long a node stays behind before it asks: the portal may be a moment away only.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LongestDecision = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan AnswerWait = TimeSpan.FromMilliseconds(200);

    private readonly byte[] _name = Encoding.UTF8.GetBytes(node);
    private readonly byte[] _body = new byte[RevisionMessage.LongestBody];

    /// <summary>Without a portal, by peer and revision: one that is refused must not hold up the others.</summary>
    private readonly Dictionary<(string Peer, long Number), Instant> _askAgainAt = [];
    private readonly Dictionary<string, (long Number, Instant Until)> _awaited = new(StringComparer.Ordinal);
    private RevisionParcel? _held;
    private Instant _waitUntil = Instant.Never;
    private Request? _request;

    /// <summary>When <see cref="Work"/> is due.</summary>
    public Instant NextDeadline => _request?.AskAt ?? Instant.Never;

    /// <summary>The newest revision held, for others to ask for.</summary>
    public void Hold(RevisionParcel parcel)
    {
        // A new number settles nothing until the loser has fetched it: members that are still writing it would follow the loser.
        if (parcel.Hash != _held?.Hash)
            _awaited.Clear();
        _held = parcel;
        _askAgainAt.Clear();
        _waitUntil = Instant.Never;
        _request = null;
    }

    /// <summary>A member's heartbeat tells which revision it holds.</summary>
    public void Heard(string peer, long number, ulong hash, int path, Instant now)
    {
        if (_held is { IsStandalone: true } held ? IsDue(held, peer, number, hash, now) : IsDue(number, now))
            Ask(_request = new Request(peer, number, hash, path), now);
    }

    /// <summary>
    /// Without a portal: the peer or this node still holds a revision that is about to lose. In a common view, it could coordinate.
    /// </summary>
    public bool Awaits(string peer, Instant now) => _awaited.TryGetValue(peer, out var wait) && now < wait.Until;

    /// <summary>
    /// A heartbeat that the core does not count. Without a portal, only the sender's revision shows whether it was added or replaced.
    /// Only a reply reaches it on a unicast path, so each of its heartbeats repeats the question.
    /// </summary>
    public void HeardStranger(HeartbeatHead head, int path, Instant now)
    {
        if (_held is not { IsStandalone: true })
            return;
        if (_request is { } request && (request.Peer, request.Path) == (head.Sender, path))
            SendQuestion(request);
        else
            Heard(head.Sender, head.Revision, head.RevisionHash, path, now);
    }

    /// <summary>Asks, or asks again.</summary>
    public void Work(Instant now)
    {
        if (_request is { } request && now >= request.AskAt)
            Ask(request, now);
    }

    private void Ask(Request request, Instant now)
    {
        if (request.Questions++ == MostQuestions)
        {
            GiveUp(request, now);
            return;
        }

        request.AskAt = now + AnswerWait;
        SendQuestion(request);
    }

    private void SendQuestion(Request request)
    {
        request.BurstEnd = request.Got + (Burst * RevisionMessage.PieceLength);
        send(request.Path, _body.AsSpan(0, RevisionMessage.Question(request.Peer, request.Number, request.Hash, request.Got).Write(_body)));
    }

    /// <summary>A body that is no heartbeat; false: it is nothing at all.</summary>
    public bool Take(ReadOnlySpan<byte> body, int path, Instant now)
    {
        if (!RevisionMessage.TryRead(body, out var message))
            return false;
        if (message.Kind == RevisionMessage.Ask)
            Answer(message, path);
        else
            Collect(message, now);
        return true;
    }

    private void Answer(in RevisionMessage question, int path)
    {
        if (_held is not { } held || !question.Content.SequenceEqual(_name) || held.Number != question.Number || held.Hash != question.Hash)
            return;
        var offset = question.Offset;
        for (var i = 0; i < Burst && offset < held.Bytes.Length; i++)
        {
            var piece = held.Bytes.Span[offset..Math.Min(offset + RevisionMessage.PieceLength, held.Bytes.Length)];
            var answer = new RevisionMessage { Kind = RevisionMessage.Piece, Number = held.Number, Hash = held.Hash, Offset = offset, Length = held.Bytes.Length, Content = piece };
            send(path, _body.AsSpan(0, answer.Write(_body)));
            offset += piece.Length;
        }
    }

    private void Collect(in RevisionMessage piece, Instant now)
    {
        // In order only: what overtook another is asked for again.
        if (_request is not { } request || request.Number != piece.Number || request.Hash != piece.Hash || request.Got != piece.Offset || piece.Content.IsEmpty)
            return;
        request.Bytes ??= new byte[piece.Length];
        if (piece.Length != request.Bytes.Length || piece.Content.Length > request.Bytes.Length - request.Got)
            return;
        piece.Content.CopyTo(request.Bytes.AsSpan(request.Got));
        request.Got += piece.Content.Length;
        request.Questions = 0;
        if (request.Got == request.Bytes.Length)
        {
            GiveUp(request, now); // until it is held; one that is refused is asked for again only after a while
            received(request.Bytes, request.Peer);
        }
        else if (request.Got >= request.BurstEnd)
        {
            Ask(request, now);
        }
    }

    private bool IsDue(RevisionParcel held, string peer, long number, ulong hash, Instant now)
    {
        if (hash == held.Hash)
            _awaited.Remove(peer);
        if (number < held.Number || (number, hash) == (held.Number, held.Hash))
            return false;
        if (hash != held.Hash && _awaited.GetValueOrDefault(peer).Number < held.Number)
            _awaited[peer] = (number, now + LongestDecision);
        if (_request?.Peer == peer && _request.Number < number)
            _request = null; // it answers only for its newest revision
        return _request is null && now >= _askAgainAt.GetValueOrDefault((peer, number), Instant.Past);
    }

    private bool IsDue(long number, Instant now)
    {
        if (_request is not null || number <= (_held?.Number ?? 0))
            return false;
        if (_waitUntil == Instant.Never || !portalIsAway())
            _waitUntil = now + Patience;
        return now >= _waitUntil;
    }

    private void GiveUp(Request request, Instant now)
    {
        _request = null;
        _waitUntil = _askAgainAt[(request.Peer, request.Number)] = now + Patience;
    }

    private sealed class Request(string peer, long number, ulong hash, int path)
    {
        public string Peer { get; } = peer;

        public long Number { get; } = number;

        public ulong Hash { get; } = hash;

        public int Path { get; } = path;

        public Instant AskAt { get; set; }

        public int Questions { get; set; }

        public int Got { get; set; }

        /// <summary>Where the answer to the last question ends.</summary>
        public int BurstEnd { get; set; }

        public byte[]? Bytes { get; set; }
    }
}
