using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Relay;

/// <summary>
/// Carries out the commands that other members relay. A command counts only with the ticket that this node has just issued for it,
/// and only once, so a duplicated, delayed or replayed packet does nothing.
/// </summary>
/// <param name="post">Runs the work on another thread.</param>
internal sealed class RelayServer(string node, Func<KeyRing?> keys, Action<Action> post, Func<AgentCommand, RelayAnswer> execute)
{
    public static readonly TimeSpan TicketLife = TimeSpan.FromSeconds(5);

    private const int MostCalls = 64;

    private readonly List<Call> _calls = [];

    /// <summary>The reply, if this node is asked. Only for the loop's thread; it never waits.</summary>
    public RelayMessage? Take(RelayMessage request, Instant now)
    {
        if (request.Node != node)
            return null;
        _calls.RemoveAll(old => old.Ends <= now);
        if (_calls.Find(known => known.Id == request.Id) is not { } call)
        {
            if (_calls.Count == MostCalls)
                _calls.RemoveAt(0);
            _calls.Add(call = new Call(request.Id, RelayMessage.Random(), now + TicketLife));
        }

        var reply = new RelayMessage(call.Id, call.Ticket, Node: "");
        if (request.Ticket != call.Ticket)
            return reply;
        if (request.Length > 0)
        {
            if (!call.Started && request.Offset == call.Command.Count && request.Offset < request.Length)
                call.Command.AddRange(request.Content.Span);
            return reply with { Offset = call.Command.Count };
        }

        if (!call.Started)
            post(() => call.Answer = Answer(request.Content.IsEmpty ? call.Command.ToArray() : request.Content));
        call.Started = true;
        return call.Answer is { } answer && request.Offset < answer.Length
            ? reply with
            {
                Offset = request.Offset,
                Length = answer.Length,
                Content = answer.AsMemory(request.Offset, Math.Min(RelayMessage.PieceLength, answer.Length - request.Offset)),
            }
            : reply;
    }

    private byte[]? Answer(ReadOnlyMemory<byte> request) =>
        keys() is { } ring && RelayAnswer.Seal.Unpack(request.Span, RelayJson.Default.AgentCommand, ring) is { } command
            ? RelayAnswer.Seal.Pack(Execute(command), RelayJson.Default.RelayAnswer, ring)
            : null;

    private RelayAnswer Execute(AgentCommand command)
    {
        try
        {
            return execute(command);
        }
        catch (Exception e)
        {
            // As at the control socket: no question may end the agent.
            return new RelayAnswer(new CommandResult(false, $"The agent of {node} could not answer: {e.Message}"));
        }
    }

    private sealed record Call(ulong Id, ulong Ticket, Instant Ends)
    {
        public volatile byte[]? Answer;

        /// <value>The pieces of a long command so far.</value>
        public List<byte> Command { get; } = [];

        public bool Started { get; set; }
    }
}
