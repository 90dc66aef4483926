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
        var idle = new ClientConnection((IPEndPoint)server.LocalEndpoint, (IPEndPoint)silent.RemoteEndPoint!, ConnectionProgress.Idle);
        Assert.Equal(idle with { Response = ServiceResponse.Idle }, Assert.Single(reader.Connections(vips, balanced: false)));

        Wait.Until(() =>
        {
            Fetch(server);
            return reader.Connections(vips, balanced: false)
                .Any(one => one is { IsNew: true, Progress: ConnectionProgress.Completed, Delivered: 5_000 or 5_001 });
        }, "an ended connection is reported");
    }

    [Fact]
    public void The_kernel_tells_whether_a_program_has_accepted_a_client_and_answers_it()
    {
        HashSet<IPAddress> vips = [IPAddress.Parse("127.0.0.64")];
        using var server = new TcpListener(vips.Single(), 0);
        using var reader = new LinuxTrafficReader();
        server.Start();
        using var client = new TcpClient(AddressFamily.InterNetwork);
        client.Connect((IPEndPoint)server.LocalEndpoint);
        client.GetStream().WriteByte(1);
        Assert.Equal(ServiceResponse.None, Response());

        using var accepted = server.AcceptSocket();
        Wait.Until(() => Response() == ServiceResponse.Overdue, "the request is overdue");
        Wait.Until(() => accepted.Send(new byte[1]) == 1 && Response() == ServiceResponse.Answering, "the answer is seen");
        Wait.Until(() => Response() == ServiceResponse.Idle, "the answered client is idle");
        client.GetStream().WriteByte(2);
        Wait.Until(() => Response() == ServiceResponse.Overdue, "the next request is overdue");

        ServiceResponse Response() => Assert.Single(reader.Connections(vips, balanced: false)).Response;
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
