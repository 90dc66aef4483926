using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>A standby director, whose own table has the service, tests the clients' way through the owner.</summary>
[Trait("Suite", "extended")]
public sealed class OwnerTestTests
{
    [Fact]
    public async Task The_owner_fails_only_if_it_drops_what_the_real_servers_would_answer()
    {
        await using var cluster = new Cluster();
        string[] servers = ["r1", "r2"];
        string[] addresses = [Cluster.Real(1).Address, Cluster.Real(2).Address];
        Array.ForEach(servers, real => cluster.Network[real].Serve(80));
        cluster.Begin(Cluster.Topology(Cluster.Service(Cluster.Real(1), Cluster.Real(2))), "d1", "d2", "r1", "r2");
        cluster.AssertServed();
        Wait.Until(() => cluster.Network["d2"].Services() is [{ Destinations.Count: 2 }], "the standby has its table");
        Wait.Until(() => Test().Ok, "the owner forwards the test");
        Wait.Until(() => cluster["d2"].Director.Checks.All(check => check.State == CheckState.Up), "the standby has checked the servers");

        Array.ForEach(addresses, real => cluster.Network["d1"].Run("ip", "route", "add", "blackhole", real));
        Assert.True(Test() is { Ok: false, Counts: true, Failure: TestFailure.Unreachable });

        Array.ForEach(addresses, real => cluster.Network["d1"].Run("ip", "route", "del", "blackhole", real));
        Wait.Until(() => Test().Ok, "the owner forwards the test again");

        Array.ForEach(servers, real => cluster.Network[real].Run("ip", "rule", "add", "from", Cluster.Vip, "blackhole"));
        Assert.False(Test().Counts);

        CheckOutcome Test() => cluster.Network["d2"].Do(() => cluster["d2"].Director.OwnerTestOf("web")!.Run());
    }

    [Fact]
    public async Task A_server_behind_nat_that_answers_the_standby_directly_does_not_blame_the_owner()
    {
        await using var cluster = new Cluster();
        cluster.Network["r1"].Serve(80);
        cluster.Begin(Cluster.Topology(Cluster.Service(Cluster.Real(1, ForwardingMethod.Masq))), "d1", "d2");
        Wait.Until(() => cluster["d2"].Director.Checks is [{ State: CheckState.Up }], "the standby has checked the server");

        Assert.False(cluster.Network["d2"].Do(() => cluster["d2"].Director.OwnerTestOf("web")!.Run()).Counts);
    }
}
