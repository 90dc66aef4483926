using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Connect;

namespace ClusterPortal.Agent.Linux.Tests;

public sealed class ConnectPollTests
{
    private const int Refused = 111; // ECONNREFUSED
    private const int TimedOut = 110; // ETIMEDOUT

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public void An_open_port_is_told_from_a_closed_one(string address)
    {
        using var listener = Listener(IPAddress.Parse(address), backlog: 10);
        var open = (IPEndPoint)listener.LocalEndPoint!;
        using var poll = new ConnectPoll<string>(2);
        Assert.Equal(0, End(poll, open));
        // Not the listener's port: a process that another test is starting can hold a closed listener open.
        using var closed = new Socket(open.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(open.Address, 0));
        Assert.Equal(Refused, End(poll, (IPEndPoint)closed.LocalEndPoint!));
        Assert.Equal(0, poll.Count);
    }

    [Fact]
    public void What_hangs_is_given_up_at_its_deadline()
    {
        using var listener = Listener(IPAddress.Loopback, backlog: 0); // takes one, and drops the next
        using var poll = new ConnectPoll<int>(8);
        for (var i = 0; i < 8 && !poll.IsFull; i++)
            _ = poll.Begin((IPEndPoint)listener.LocalEndPoint!, i, deadline: 100 + i);
        poll.Wait(0, (_, _) => { });
        var hanging = poll.Count;
        Assert.InRange(hanging, 1, 8);

        var expired = new List<int>();
        Assert.True(poll.Expire(99, (i, _) => expired.Add(i)) >= 100);
        Assert.Empty(expired);
        Assert.Equal(long.MaxValue, poll.Expire(107, (i, errno) => expired.Add(errno == TimedOut ? i : -1)));
        Assert.Equal(hanging, expired.Distinct().Count(i => i >= 0));
        Assert.Equal(0, poll.Count);
    }

    [Fact]
    public void A_wait_ends_when_somebody_wakes_it()
    {
        using var poll = new ConnectPoll<int>(1);
        poll.Wake();
        poll.Wait(-1, (_, _) => Assert.Fail("nothing was under way"));
    }

    private static int End(ConnectPoll<string> poll, IPEndPoint server)
    {
        var end = poll.Begin(server, "it", long.MaxValue);
        while (end is null)
            poll.Wait(-1, (_, errno) => end = errno);
        return end.Value;
    }

    private static Socket Listener(IPAddress address, int backlog)
    {
        var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(address, 0));
        listener.Listen(backlog);
        return listener;
    }
}
