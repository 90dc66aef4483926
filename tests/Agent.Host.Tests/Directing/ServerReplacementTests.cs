using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>A revision that replaces every real server. The new one answers its first check only when the test says so.</summary>
public sealed class ServerReplacementTests
{
    [Theory]
    [InlineData(false, "HTTP/1.0 200 OK")]
    [InlineData(true, "HTTP/1.0 200 OK")]
    [InlineData(false, "HTTP/1.0 500 Broken")]
    public async Task The_old_server_takes_connections_until_the_first_result_of_the_new_one(bool drained, string answer)
    {
        using var folder = new TemporaryFolder();
        var ipvs = new StubbornIpvs();
        using var kernel = new MemoryKernel(TimeProvider.System) { Ipvs = ipvs };
        using var events = new EventLog(
            () => EventSpool.Open(folder["events"]), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        await using var director = new Director("d1", kernel, inMemory: null, new TableMemory(folder["rules"]),
            new DirectorMemory(folder["notes"]), events, () => { }, NullLoggerFactory.Instance);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var old = new RealServer { Address = "127.0.0.1", Port = 1, Check = new HealthCheck { Type = CheckType.On } };
        var fresh = new RealServer { Address = "127.0.0.1", Port = port };
        director.Directing("g", running: true);
        director.Follow(Topology(old));
        Wait.Until(() => Serving() is [1]);

        var replaced = drained ? Topology(old with { Drain = true }, fresh) : Topology(fresh);
        director.Follow(replaced);
        using var check = await listener.AcceptSocketAsync().WaitAsync(Wait.Patience);
        var before = director.Report;
        director.Follow(replaced); // each revision ends with a report, by which time the table is written
        Wait.Until(() => !ReferenceEquals(before, director.Report));
        Assert.Equal([1], Serving());

        await check.ReceiveAsync(new byte[4_096]);
        await check.SendAsync(System.Text.Encoding.ASCII.GetBytes(answer + "\r\nContent-Length: 0\r\n\r\n"));
        Wait.Until(() => !Serving().Contains(1));
        Assert.Equal(answer.EndsWith("OK", StringComparison.Ordinal) ? [port] : [], Serving());

        List<int> Serving() =>
            [.. ipvs.Read().Table.Services.SelectMany(s => s.Destinations).Where(d => d.Weight > 0).Select(d => (int)d.Key.Port)];
    }

    private static ClusterTopology Topology(params RealServer[] servers) => new()
    {
        Name = "t",
        Nodes = [new Node { Name = "d1", Roles = [NodeRole.Director] }],
        Groups = [new Group { Name = "g", Resources = [new DirectorResource { Name = "d" }] }],
        VirtualServices =
        [
            new VirtualService
            {
                Name = "web", Group = "g", Address = "192.0.2.1", Port = 80,
                RealServers = [.. servers.Select(server => server with { Forwarding = ForwardingMethod.Masq })],
                Check = new HealthCheck
                {
                    Type = CheckType.Negotiate, Service = "http", Request = "/", RecoveryCount = 3,
                    IntervalMs = 600_000, TimeoutMs = 120_000,
                },
            },
        ],
    };
}
