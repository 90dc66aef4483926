using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

/// <summary>Agents of the previous release, which <c>./portal test</c> builds from the history, beside today's.</summary>
[Trait("Suite", "soak")]
[Trait("Proves", "safety")]
public sealed class RollingUpgradeTests : IDisposable
{
    private readonly VipCluster _cluster = new();

    [RootFact]
    public void Each_node_upgrades_in_place_and_goes_back_and_the_mixed_cluster_fails_over_both_ways()
    {
        var previous = Environment.GetEnvironmentVariable("CLUSTERPORTAL_PREVIOUS_AGENT");
        Assert.True(previous is not null && AgentProgram.Released is not null, "Run this with ./portal test NAME.");
        foreach (var host in _cluster.Network.Hosts)
            Install(host, previous);
        // The hosts share their files, so each one's service and program are named after its MAC address.
        const string Own = "$(cat /sys/class/net/eth0/address)";
        var (running, journal) = (_cluster.PathOf("running-") + Own, _cluster.PathOf("journal"));
        var service = new CommandResource
        {
            Name = "service",
            Start = ["sh", "-c", $"echo start >>{journal}; touch {running}"],
            Stop = ["sh", "-c", $"test ! -e {running} || echo stop >>{journal}; rm -f {running}"],
            Monitor = ["sh", "-c", $"test -e {running}"],
        };
        var vip = new IpResource { Name = "ip", Address = $"{AgentCluster.Vip}" };
        _cluster.Start([new Group { Name = "web", Takeover = TakeoverPolicy.Timeout, Resources = [vip, service] }],
            wrapper: ["sh", "-c", $"shift; exec {_cluster.PathOf("agent-")}{Own} \"$@\"", "sh"]);
        WaitUntilRunsOn(1);

        int[] hosts = [1, 3, 2];
        foreach (var host in hosts.Concat(hosts))
        {
            var before = File.ReadAllText(journal);
            var version = _cluster.Report(host).AgentVersion;
            Install(host, version == PreviousRelease.Number ? AgentProgram.Released : previous);
            _cluster.Order(host, "restart");
            _cluster.Until(() => _cluster.TryReport(host) is { } now && now.AgentVersion != version, $"host {host} stays at {version}");
            _cluster.Until(() => _cluster.Ask(host, "incarnation") != "", $"a stand-in keeps the place on host {host}");
            WaitUntilRunsOn(1);
            Assert.Equal(before, File.ReadAllText(journal));

            _cluster.Order(1, "standby");
            WaitUntilRunsOn(2);
            _cluster.Order(1, "online");
            WaitUntilRunsOn(1);
            _cluster.Network.Isolate(1);
            _cluster.WaitForOwner(2);
            _cluster.Until(() => _cluster.Report(2).Groups is [{ State: GroupState.Started }], "the service has not failed over");
            _cluster.Network.Rejoin(1);
            WaitUntilRunsOn(1);
        }

        Assert.All(hosts, host => Assert.Equal(PreviousRelease.Number, _cluster.Report(host).AgentVersion));
        Assert.All(File.ReadAllLines(journal).Index(), line => Assert.Equal(line.Index % 2 == 0 ? "start" : "stop", line.Item));
    }

    public void Dispose() => _cluster.Dispose();

    /// <summary>As a package does: the running program keeps its file.</summary>
    private void Install(int host, string program) => Tool.Run("install", program, _cluster.PathOf($"agent-02:88:00:00:00:0{host}"));

    private void WaitUntilRunsOn(int host)
    {
        _cluster.WaitForOwner(host);
        _cluster.Until(
            () => _cluster.TryReport(host) is { Groups: [{ State: GroupState.Started }] }
                && _cluster.Network.Hosts.All(h => _cluster.TryReport(h) is { Membership: { MayRun: true, ViewMembers.Count: 3 } }),
            $"the cluster is not whole with the group on host {host}");
    }
}
