using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Relay;

public sealed class RelayTests
{
    private readonly KeyRing _keys = Samples.Keys();
    private readonly List<byte[]> _requests = [];
    private readonly List<AgentCommand> _executed = [];

    /// <summary>Several pieces long, also when compressed.</summary>
    private readonly string _answer = string.Concat(Enumerable.Range(0, 200).Select(_ => Guid.NewGuid()));

    [Fact]
    public void A_command_runs_once_and_its_answer_arrives_whole_despite_loss_and_copies()
    {
        Assert.Equal(_answer, Ask(Server("b")));
        Assert.Equal("web", Assert.Single(_executed).Group);
        Assert.All(_requests, request => Assert.Equal(-1, request.AsSpan().IndexOf("cleanup"u8)));
    }

    [Fact]
    public void A_long_command_arrives_whole_and_runs_once()
    {
        Assert.Equal(_answer, Ask(Server("b"), group: _answer));
        Assert.Equal(_answer, Assert.Single(_executed).Group);
    }

    [Fact]
    public void Recorded_requests_do_nothing_later_after_a_restart_or_on_another_node()
    {
        var server = Server("b");
        Ask(server);
        foreach (var request in _requests.Select(bytes => RelayMessage.Read(bytes)!))
        {
            server.Take(request, default(Instant) + RelayServer.TicketLife);
            Server("b").Take(request, default);
            Assert.Null(Server("c").Take(request, default));
        }

        Assert.Single(_executed);
    }

    [Fact]
    public void Malformed_messages_are_refused()
    {
        var message = new RelayMessage(1, 2, "node");
        var bytes = message.ToBytes();
        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Null(RelayMessage.Read(bytes.AsSpan(0, length))));
        Assert.Null(RelayMessage.Read((message with { Offset = -1 }).ToBytes()));
        Assert.Null(RelayMessage.Read((message with { Length = RelayMessage.LongestAnswer + 1 }).ToBytes()));
        Assert.Null(RelayMessage.Read((message with { Content = new byte[RelayMessage.PieceLength + 1] }).ToBytes()));
    }

    private RelayServer Server(string node) => new(node, () => _keys, work => work(), command =>
    {
        _executed.Add(command);
        return new RelayAnswer(new CommandResult(false, _answer));
    });

    /// <summary>Over two paths, on which every third request gets no reply.</summary>
    private string? Ask(RelayServer server, string group = "web")
    {
        RelayClient client = null!;
        var now = default(Instant);
        using var disposed = client = new RelayClient(() => _keys, request =>
        {
            _requests.Add(request.ToBytes());
            for (var path = 0; path < 2; path++)
            {
                if (server.Take(RelayMessage.Read(_requests[^1])!, default) is { } reply && _requests.Count % 3 != 0)
                    client.Take(RelayMessage.Read(reply.ToBytes())!);
            }
        }, () => now += TimeSpan.FromMilliseconds(25));
        return client.Ask(["b"], new AgentCommand(Guid.Empty, "cleanup", group)).GetValueOrDefault("b")?.Result.Error;
    }
}
