using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

public sealed class CheckNowTests
{
    [Fact]
    public async Task Every_server_is_asked_and_told_in_a_line_of_its_own()
    {
        await using var server = new HostileServer(Behaviour.Silent, "");
        var topology = new ClusterTopology
        {
            Name = "lab",
            VirtualServices = [new VirtualService
            {
                Name = "www",
                Address = "192.0.2.1",
                Port = 80,
                Check = new HealthCheck { Type = CheckType.Connect },
                RealServers = [new RealServer { Address = $"{server.EndPoint.Address}", Port = 2000 }, new RealServer { Name = "second", Address = $"{server.EndPoint.Address}", Port = 2001 }],
            }],
        };
        Task<CommandResult> Run(string service, string? realServer = null) =>
            CheckNow.RunAsync(topology, new AgentCommand(Guid.NewGuid(), "run-check") { Service = service, RealServer = realServer }, TimeProvider.System);

        Assert.Collection((await Run("www")).Findings!,
            line => Assert.Matches(@"^127\.[0-9.]+:2000 is up after [0-9.]+ ms: connected$", line),
            line => Assert.Matches(@"^127\.[0-9.]+:2001 is down after [0-9.]+ ms: connection refused$", line));
        Assert.Equal([$"{server.EndPoint.Address}:2001"], (await Run("www")).FailedServers);
        Assert.Single((await Run("www", "second")).Findings!);
        Assert.Equal("www has no real server third.", (await Run("www", "third")).Error);
        Assert.Equal("There is no virtual service ftp in this node's revision.", (await Run("ftp")).Error);
    }
}
