using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Directing;

public sealed class MissingIpvsTests : IDisposable
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    private readonly TemporaryFolder _folder = new();
    private readonly StubbornIpvs _ipvs = new() { Available = false };
    private readonly MemoryKernel _kernel;
    private readonly EventLog _events;

    public MissingIpvsTests()
    {
        var time = TimeProvider.System;
        _kernel = new MemoryKernel(time) { Ipvs = _ipvs };
        _events = new EventLog(() => EventSpool.Open(_folder["events"]), new HybridClock(time), time, NullLogger.Instance);
    }

    [Fact]
    public async Task A_director_is_unusable_and_reports_no_table_until_the_module_is_loaded()
    {
        await using var director = Start(simulated: null);
        Assert.Contains("modprobe ip_vs", director.Unusable?.ToString(), StringComparison.Ordinal);
        Assert.Contains(director.Warnings, w => w.Contains("modprobe ip_vs", StringComparison.Ordinal));
        Assert.Equal(TableKind.None, director.Report.Kind);
        _ipvs.Available = true;
        Assert.True(SpinWait.SpinUntil(() =>
            director.Report is { Kind: TableKind.Kernel, Services: [{ Destinations.Count: 1 }] }, Longest));
        Assert.Null(director.Unusable);
        Assert.DoesNotContain(NodeWarning.NoIpvs, director.Warnings, StringComparer.Ordinal);
    }

    [Fact]
    public async Task A_director_that_may_not_read_the_table_gives_the_reason_of_the_kernel()
    {
        _ipvs.Denial = new KernelException("read the IPVS table", errno: 1);

        await using var director = Start(simulated: null);

        Assert.Contains("Operation not permitted", director.Unusable?.ToString(), StringComparison.Ordinal);
        Assert.Contains(director.Warnings, w => w.Contains("unprivileged container", StringComparison.Ordinal));
        Assert.DoesNotContain(director.Warnings, w => w.Contains("modprobe", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_simulating_director_is_usable_and_says_that_nothing_is_balanced()
    {
        await using var director = Start(new MemoryIpvs());
        Assert.True(SpinWait.SpinUntil(() => director.Report.Kind == TableKind.Memory, Longest));
        Assert.Null(director.Unusable);
        Assert.Contains(director.Warnings, w => w.Contains("nothing is balanced", StringComparison.Ordinal));
    }

    public void Dispose()
    {
        _events.Dispose();
        _kernel.Dispose();
        _folder.Dispose();
    }

    private Director Start(IIpvs? simulated)
    {
        var director = new Director(
            "d1", _kernel, simulated, new TableMemory(null), new DirectorMemory(null), _events, () => { }, NullLoggerFactory.Instance);
        director.Follow(new ClusterTopology
        {
            Name = "t",
            Nodes = [new Node { Name = "d1", Roles = [NodeRole.Director] }],
            Groups = [new Group { Name = "g", Resources = [new DirectorResource { Name = "d" }] }],
            VirtualServices =
            [
                new VirtualService
                {
                    Name = "web", Group = "g", Address = "192.0.2.1", Port = 80, Check = new HealthCheck { Type = CheckType.On },
                    RealServers = [new RealServer { Address = "192.0.2.11" }],
                },
            ],
        });
        Assert.True(SpinWait.SpinUntil(() => director.Warnings.Contains(NodeWarning.NoIpvs, StringComparer.Ordinal), Longest));
        return director;
    }
}
