using ClusterPortal.Agent.Host.Vips.Cloud;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Cloud;

public sealed class AttachTimingTests
{
    private const string Hetzner = "/usr/lib/clusterportal/hetzner-floating-ip";

    [Fact]
    public void Checks_and_retries_of_any_cluster_stay_within_the_limit_of_Hetzner()
    {
        var random = new Random(1);
        for (var run = 0; run < 300; run++)
        {
            var (topology, vips) = Cluster(Hetzner, random.GetItems([100, 3_000, 10_000, 10_000, 600_000], random.Next(1, 33)));
            var standbys = random.Next(1, 16);
            var ofStandbys = standbys * Hourly(vip => AttachTiming.StandbyInterval(topology, vip, standbys));
            Assert.InRange(ofStandbys + Hourly(vip => AttachTiming.OwnerInterval(topology, vip, checks: 3)), 1, 2_401);
            Assert.InRange(ofStandbys + (6 * Hourly(vip => AttachTiming.Retry(topology, vip, failures: 11))), 1, 3_600);

            double Hourly(Func<IpResource, TimeSpan> interval) => vips.Sum(vip => TimeSpan.FromHours(1) / interval(vip));
        }
    }

    [Theory]
    [InlineData(Hetzner, 5, 3, 10)]
    [InlineData(Hetzner, 32, 3, 64)]
    [InlineData(Hetzner, 32, 2, 10)]
    [InlineData("/usr/lib/clusterportal/aws-route", 32, 3, 10)]
    [InlineData("/opt/own", 32, 3, 10)]
    public void Only_lasting_checks_beyond_a_budget_slow_down(string program, int count, int checks, int seconds)
    {
        var (topology, vips) = Cluster(program, Enumerable.Repeat(10_000, count));
        Assert.Equal(seconds, AttachTiming.OwnerInterval(topology, vips[0], checks).TotalSeconds);
    }

    private static (ClusterTopology, List<IpResource>) Cluster(string program, IEnumerable<int> intervals)
    {
        List<IpResource> vips = [.. intervals.Select((interval, i) => new IpResource
        {
            Name = $"v{i}", Address = $"192.0.2.{i + 1}", Attach = ["/usr/bin/env", program, $"{i}"], MonitorIntervalMs = interval,
        })];
        return (new() { Name = "c", Groups = [new() { Name = "g", Resources = vips }] }, vips);
    }
}
