using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Reach;
using ClusterPortal.Lab.Tests.Directing;

namespace ClusterPortal.Lab.Tests;

public sealed class ClientTrafficTests
{
    [Fact]
    public async Task A_director_that_sees_no_reply_knows_which_clients_got_one()
    {
        await using var cluster = new Cluster();
        using var reader = new LinuxTrafficReader();
        var vip = IPAddress.Parse(Cluster.Vip);
        Array.ForEach(["r1", "r2"], real => cluster.Network[real].Serve(80));
        cluster.Begin(Cluster.Topology(Cluster.Service(Cluster.Real(1), Cluster.Real(2))), "d1", "r1", "r2");
        cluster.AssertServed();
        Assert.DoesNotContain(Read(), one => one.IsNew);

        cluster.Network["r2"].Run("ip", "rule", "add", "from", Cluster.Vip, "blackhole");
        using Socket first = Connect(), second = Connect();
        var opened = new HashSet<IPEndPoint>();
        Wait.Until(() => Read().Where(one => (one.IsNew && opened.Add(one.Client)) || opened.Contains(one.Client))
                .Select(one => one.Progress).Order().ToList() is [ConnectionProgress.Unconfirmed, ConnectionProgress.Completed],
            "one of two connections is complete");
        var hanging = Read().Single(one => opened.Contains(one.Client) && one.Progress == ConnectionProgress.Unconfirmed);
        Assert.Equal("10.77.0.4:80", hanging.RealServer!.ToString());

        IReadOnlyList<ClientConnection> Read() => cluster.Network["d1"].Do(() => reader.Connections(new HashSet<IPAddress> { vip }, true));

        Socket Connect() => cluster.Client.Do(() =>
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            _ = socket.ConnectAsync(vip, 80);
            return socket;
        });
    }
}
