using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>A standby director has the IPVS table too, and must still test a virtual service through the owner.</summary>
public sealed class StandbyCheckTests
{
    [Fact]
    public async Task A_half_open_check_fails_with_the_client_where_a_connection_would_pass_through_the_standbys_own_table()
    {
        await using var cluster = new Cluster();
        var service = Cluster.Service(Cluster.Real(1), Cluster.Real(2));
        cluster.Network["r1"].Serve(80);
        cluster.Network["r2"].Serve(80);
        cluster.Begin(Cluster.Topology(service), "d1", "d2", "r1", "r2");
        cluster.AssertServed();
        Assert.Equal("connected", await CheckAsync(80, isHalfOpen: true));
        Assert.Equal("connection refused", await CheckAsync(81, isHalfOpen: true));

        cluster.Network["d1"].Run("sysctl", "-w", "net.ipv4.conf.eth0.rp_filter=1");
        cluster.Network["d1"].Run("ip", "route", "add", "blackhole", "10.77.0.0/29");
        Assert.Null(cluster.Client.Connect(Cluster.Vip, 80));
        Assert.Equal("connected", await CheckAsync(80, isHalfOpen: false));
        Assert.Equal("no answer within 5000 ms", await CheckAsync(80, isHalfOpen: true));

        async Task<string> CheckAsync(int port, bool isHalfOpen)
        {
            var vip = new RealServer { Address = Cluster.Vip, Check = new() { Port = port } };
            var target = new CheckTarget(service, vip) { IsHalfOpen = isHalfOpen };
            var outcome = await cluster.Network["d2"]
                .Do(() => CheckRunner.RunAsync(target, negotiate: true, TimeProvider.System, default));
            return outcome.Detail.ToString();
        }
    }
}
