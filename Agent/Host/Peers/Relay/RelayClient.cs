using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Relay;

/// <summary>Sends an operator's command to other members over the heartbeat paths, and collects their answers.</summary>
internal sealed class RelayClient(Func<KeyRing?> keys, Action<RelayMessage> send, Func<Instant> clock) : IDisposable
{
    /// <summary>A clock's reading is only as exact as its round trip is short, so its answer is fetched without the usual pause.</summary>
    private const int MostQuickRepeats = 4;

    private static readonly TimeSpan AgainAfter = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(1);

    /// <summary>An agent that only a serial line leads to never replies.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(2);

    /// <summary>For a node that was silent last time. Monitoring asks again and again, and must not hold up an operator.</summary>
    private static readonly TimeSpan RepeatedSilence = TimeSpan.FromMilliseconds(400);

    /// <summary>Twice this is within the time that the control socket's client waits.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(4);

    /// <summary>run-check asks only once, and a silent server takes 3 s of it. The rest is for a busy node.</summary>
    private static readonly TimeSpan LongestCheck = TimeSpan.FromSeconds(7);

    private readonly BlockingCollection<RelayMessage> _replies = new(boundedCapacity: 256);
    private readonly HashSet<string> _silent = new(StringComparer.Ordinal);
    private volatile bool _asking;

    /// <summary>From the loop's thread; it never waits.</summary>
    public void Take(RelayMessage reply)
    {
        if (_asking && reply.Node.Length == 0)
            _replies.TryAdd(reply);
    }

    /// <summary>Asks all at once. A node that is missing in the result may or may not have acted. One caller at a time.</summary>
    public Dictionary<string, RelayAnswer> Ask(IEnumerable<string> nodes, AgentCommand command)
    {
        var (answers, began) = (new Dictionary<string, RelayAnswer>(StringComparer.Ordinal), clock());
        if (keys() is not { } ring || RelayAnswer.Seal.Pack(command, RelayJson.Default.AgentCommand, ring)
            is not { Length: <= RelayMessage.LongestAnswer } content)
            return answers;
        var calls = nodes.Select(node => new Call(new RelayMessage(RelayMessage.Random(), 0, node), content, began)).ToList();
        calls.ForEach(call => call.QuickRepeats = command.Verb == PeerClocks.Verb ? MostQuickRepeats : 0);
        var end = began + (command.Verb == OperationKind.RunCheck ? LongestCheck : Longest);
        _asking = true;
        for (var now = began; calls.Count > 0 && now < end; now = clock())
        {
            foreach (var due in calls.Where(c => c.SendAt <= now))
            {
                due.SendAt = now + AgainAfter;
                send(due.Request);
            }

            if (!_replies.TryTake(out var reply, calls.Exists(c => c.SendAt <= now + Soon) ? Soon : AgainAfter))
            {
                var silent = calls.FindAll(c => c.HeardAt + Patience(c) < now);
                _silent.UnionWith(silent.Select(c => c.Request.Node));
                calls.RemoveAll(silent.Contains);
            }
            else if (calls.Find(c => c.Request.Id == reply.Id) is { } call && call.Take(reply, now) is { } whole)
            {
                calls.Remove(call);
                _silent.Remove(call.Request.Node);
                if (RelayAnswer.Seal.Unpack(whole, RelayJson.Default.RelayAnswer, ring) is { } answer)
                    answers[call.Request.Node] = answer;
            }
        }

        _asking = false;
        return answers;

        TimeSpan Patience(Call call) => command.Verb == Members.ReportVerb && call.HeardAt == began && _silent.Contains(call.Request.Node)
            ? RepeatedSilence : LongestSilence;
    }

    public void Dispose() => _replies.Dispose();

    private sealed class Call(RelayMessage request, byte[] command, Instant began)
    {
        private readonly List<byte> _answer = [];

        public RelayMessage Request { get; private set; } =
            command.Length > RelayMessage.PieceLength ? Piece(request, command, 0) : request with { Content = command };

        public Instant SendAt { get; set; } = began;

        public Instant HeardAt { get; private set; } = began;

        public int QuickRepeats { get; set; }

        /// <summary>The whole answer, once this reply completes it.</summary>
        public byte[]? Take(RelayMessage reply, Instant now)
        {
            HeardAt = now;
            if (Request.Length > 0)
            {
                if (reply.Ticket != Request.Ticket || reply.Offset > Request.Offset)
                    (Request, SendAt) = (Piece(Request with { Ticket = reply.Ticket }, command, reply.Offset), now);
                return null;
            }

            if (reply.Ticket != Request.Ticket)
                _answer.Clear();
            else if (reply.Offset == _answer.Count && !reply.Content.IsEmpty)
                _answer.AddRange(reply.Content.Span);
            else
                return NotYet(now); // or a copy from another path
            (Request, SendAt) = (Request with { Ticket = reply.Ticket, Offset = _answer.Count }, now);
            return reply.Length > 0 && _answer.Count >= reply.Length ? [.. _answer] : null;
        }

        private byte[]? NotYet(Instant now)
        {
            if (QuickRepeats-- > 0)
                SendAt = now + Soon;
            return null;
        }

        /// <summary>After the last piece of a long command, an empty request runs it.</summary>
        private static RelayMessage Piece(RelayMessage request, byte[] command, int offset) => offset >= command.Length
            ? new(request.Id, request.Ticket, request.Node)
            : request with
            {
                Offset = offset,
                Length = command.Length,
                Content = command.AsMemory(offset, Math.Min(RelayMessage.PieceLength, command.Length - offset)),
            };
    }
}
