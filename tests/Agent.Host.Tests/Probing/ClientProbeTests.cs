using System.Net.Sockets;
using ClusterPortal.Agent.Host.Health.Probing;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Probing;

/// <summary>A probe with its default interval. The test is its server, and tells the time by the requests that arrive.</summary>
public sealed class ClientProbeTests : IDisposable
{
    private const int RequestsIn300Ms = 15;

    private readonly TemporaryFolder _folder = new();
    private readonly TcpListener _server = new(Loopback.Next(), 0);
    private readonly EventLog _events;
    private readonly ClientProbe _probe;

    public ClientProbeTests()
    {
        _server.Start();
        _events = new(() => EventSpool.Open(_folder["events"]), new(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        _probe = new(new Uri($"http://{_server.LocalEndpoint}/"), TimeSpan.FromMilliseconds(20), _events);
        _probe.Start();
    }

    private List<string> Told => [.. _events.Unwritten().Select(e => e.Kind)];

    [Fact]
    public void A_slow_answer_is_an_answer()
    {
        AnswerUntil(() => _probe.Watch.Answered > 0);
        Hold(RequestsIn300Ms).ForEach(Answer);
        AnswerUntil(() => _probe.Watch.Answered > 2 * RequestsIn300Ms);

        Assert.Empty(Told);
        Assert.Equal(0, _probe.Watch.Lost);
    }

    [Fact]
    public void Requests_that_a_hung_server_never_answers_are_a_gap_although_its_successor_answers_before_they_time_out()
    {
        AnswerUntil(() => _probe.Watch.Answered > 0);
        var hung = Hold(RequestsIn300Ms);
        AnswerUntil(() => _probe.Watch.Lost >= hung.Count && Told.Count >= 2);
        hung.ForEach(request => request.Dispose());

        Assert.Equal([EventKind.ClientGapStarted, EventKind.ClientGapEnded], Told);
    }

    public void Dispose()
    {
        _probe.Dispose();
        _events.Dispose();
        _server.Dispose();
        _folder.Dispose();
    }

    private static void Answer(Socket request)
    {
        // A request that the probe has given up fails here, and shows in its count.
        request.Receive(new byte[1_000], SocketFlags.None, out _);
        request.Send("HTTP/1.0 200 OK\r\n\r\nweb1"u8, SocketFlags.None, out _);
        request.Dispose();
    }

    private List<Socket> Hold(int requests) => [.. Enumerable.Range(0, requests).Select(_ => Accept())];

    private Socket Accept()
    {
        Assert.True(_server.Server.Poll(Wait.Patience, SelectMode.SelectRead), "the probe sends no request");
        return _server.AcceptSocket();
    }

    private void AnswerUntil(Func<bool> isSo)
    {
        Wait.Until(AnswerAndLook, () => $"the probe has told only this: {string.Join(", ", Told)}", pauseMs: 0);

        bool AnswerAndLook()
        {
            Answer(Accept());
            return isSo();
        }
    }
}
