using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

public sealed class RetryAndWeightTests
{
    [Theory]
    [InlineData(CheckType.Connect)]
    [InlineData(CheckType.Negotiate)]
    public async Task A_failed_check_is_retried_without_waiting_for_the_interval(CheckType type)
    {
        await using var checks = new Monitored();
        checks.Monitor.Follow(
            [Service(new HealthCheck { Type = type, Service = "http", IntervalMs = 3_600_000, FailureCount = 4, RetryIntervalMs = 100 })]);
        await Wait.UntilAsync(() => checks.First is { State: CheckState.Down, FailuresInARow: 4 });
    }

    [Fact]
    public async Task The_exit_code_sets_the_weight_and_a_restarted_agent_keeps_it_until_the_first_answer()
    {
        await using var checks = new Monitored();
        var code = Path.Combine(checks.Folder, "code");
        var service = Service(new HealthCheck
        {
            Type = CheckType.Command,
            DynamicWeight = true,
            IntervalMs = 100,
            TimeoutMs = 60_000,
            Command = ["/bin/sh", "-c", "until [ -s $0 ]; do sleep 0.05; done; exit $(cat $0)", code],
        });
        checks.Monitor.Follow([service]);
        var held = IpvsCompiler.Compile(service with { RealServers = [service.RealServers[0] with { Weight = 33 }] }, (_, _) => true);
        Assert.Equal(33, checks.Monitor.Weigh(service, held).RealServers[0].Weight);
        foreach (var (exit, weight) in new[] { (12, 10), (2, 0), (0, 5), (255, 253) })
        {
            await File.WriteAllTextAsync(code, $"{exit}");
            await Wait.UntilAsync(() => checks.First.State == CheckState.Up
                && checks.Monitor.Weigh(service, held).RealServers[0].Weight == weight);
        }

        await File.WriteAllTextAsync(code, "1");
        await Wait.UntilAsync(() => checks.First.State == CheckState.Down);
    }

    private static VirtualService Service(HealthCheck check) => new()
    {
        Name = "www",
        Address = "192.0.2.1",
        Port = 2000,
        Check = check,
        RealServers = [new RealServer { Address = Loopback.Next().ToString(), Weight = 5 }],
    };
}
