using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Reach;

namespace ClusterPortal.Agent.Linux.Tests;

public sealed class TrafficReaderTests
{
    [Fact]
    public void The_kernel_tells_of_open_connections_and_of_those_that_came_and_went_between_two_readings()
    {
        HashSet<IPAddress> vips = [IPAddress.Parse("127.0.0.63")];
        using var server = new TcpListener(vips.Single(), 0);
        using var reader = new LinuxTrafficReader();
        server.Start();
        using var waiting = new TcpClient(AddressFamily.InterNetwork);
        waiting.Connect((IPEndPoint)server.LocalEndpoint);
        using var silent = server.AcceptSocket();
        Assert.Equal(new(Assert.IsType<IPEndPoint>(server.LocalEndpoint), (IPEndPoint)silent.RemoteEndPoint!, ConnectionProgress.Idle),
            Assert.Single(reader.Connections(vips, balanced: false)));

        Wait.Until(() =>
        {
            Fetch(server);
            return reader.Connections(vips, balanced: false)
                .Any(one => one is { IsNew: true, Progress: ConnectionProgress.Completed, Delivered: 5_000 or 5_001 });
        }, "an ended connection is reported");
    }

    [Fact]
    public void What_a_longer_reading_finds_at_its_end_is_not_new()
    {
        var sample = new ConnectionSample();
        Assert.Empty(New(isWhole: false, 10, 20, 30));
        Assert.Equal([15], New(isWhole: true, 15, 20, 40));
        Assert.Equal([50], New(isWhole: true, 40, 50));

        IEnumerable<int> New(bool isWhole, params int[] ports) =>
            sample.Next([.. ports.Select(port => new ClientConnection(new(1, 80), new(2, port), default))], isWhole)
                .Where(one => one.IsNew).Select(one => one.Client.Port);
    }

    private static void Fetch(TcpListener server)
    {
        using var client = new TcpClient();
        client.Connect((IPEndPoint)server.LocalEndpoint);
        using var answering = server.AcceptSocket();
        answering.Send(new byte[5_000]);
        client.GetStream().ReadExactly(new byte[5_000]);
    }
}
