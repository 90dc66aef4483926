using System.Net;
using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

/// <summary>The types of checks that speak no protocol.</summary>
public sealed class CheckRunnerTests
{
    private static readonly IPEndPoint Closed = new(Loopback.Next(), 1);

    [Fact]
    public async Task Connect_tells_an_open_port_from_a_closed_one()
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        var connect = new HealthCheck { Type = CheckType.Connect, TimeoutMs = 60_000 };
        Assert.Equal("connected", (await Attempts.RunAsync(connect, server.EndPoint)).Detail.ToString());
        Assert.Equal("connection refused", (await Attempts.RunAsync(connect, Closed)).Detail.ToString());
        Assert.True((await Attempts.RunAsync(connect with { Port = server.EndPoint.Port }, new IPEndPoint(server.EndPoint.Address, 1))).Ok);
    }

    [Fact]
    public async Task On_and_off_ask_nobody()
    {
        Assert.True((await Attempts.RunAsync(new HealthCheck { Type = CheckType.On }, Closed)).Ok);
        Assert.False((await Attempts.RunAsync(new HealthCheck { Type = CheckType.Off }, Closed)).Ok);
    }

    [ServerFact("ping")]
    public async Task Ping_and_the_connect_of_udp_ask_by_icmp()
    {
        var ping = new HealthCheck { Type = CheckType.Ping, TimeoutMs = 60_000 };
        Assert.Equal("echo reply", (await Attempts.RunAsync(ping, Closed)).Detail.ToString());
        Assert.Equal("echo reply",
            (await Attempts.RunAsync(ping with { Type = CheckType.Connect }, Closed, IpvsProtocol.Udp)).Detail.ToString());
        Assert.False((await Attempts.RunAsync(ping with { TimeoutMs = 100 }, new IPEndPoint(IPAddress.Parse("240.0.0.1"), 1))).Ok);
    }

    [Theory]
    [InlineData(true, "exit code 0", "test", "{vip} {vport} {rip} {rport}", "=", "192.0.2.1 80 127.0.0.1 8080")]
    [InlineData(false, "exit code 1", "test", "a", "=", "b")]
    [InlineData(false, "exit code 2: ", "ls", "/nowhere")]
    [InlineData(false, "no answer within 300 ms", "sleep", "60")]
    [InlineData(false, "there is no program /usr/bin/nothing", "nothing")]
    public async Task A_command_is_judged_by_its_exit_code(bool ok, string detail, string program, params string[] arguments)
    {
        var check = new HealthCheck { Type = CheckType.Command, Command = ["/usr/bin/" + program, .. arguments], TimeoutMs = program == "sleep" ? 300 : 60_000 };
        var outcome = await Attempts.RunAsync(check, new IPEndPoint(IPAddress.Loopback, 8080));
        Assert.Equal(ok, outcome.Ok);
        Assert.StartsWith(detail, outcome.Detail.ToString(), StringComparison.Ordinal);
        Assert.NotNull(outcome.Detail.ToKeyed().Key);
    }
}
