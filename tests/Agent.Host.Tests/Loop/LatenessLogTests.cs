using ClusterPortal.Agent.Host.Daemon.Loop;
using ClusterPortal.Agent.Host.Platform.Scheduling;

namespace ClusterPortal.Agent.Host.Tests.Loop;

public sealed class LatenessLogTests
{
    private static readonly TimeSpan Keepalive = TimeSpan.FromMilliseconds(100);

    [Fact]
    public void Each_deadline_counts_once_in_the_bucket_that_holds_its_lateness()
    {
        var log = new LatenessLog();
        foreach (var ms in (double[])[0.05, 0.1, 0.3, 20, 4_000])
            log.Met(TimeSpan.FromMilliseconds(ms), LeaseClock.Now, Keepalive);

        Assert.Equal(
            new Dictionary<double, long> { [0.1] = 2, [0.5] = 1, [20] = 1, [double.MaxValue] = 1 },
            log.Buckets.Where(b => b.Count > 0).ToDictionary(b => b.UpToMs ?? double.MaxValue, b => b.Count));
    }

    [Theory]
    [InlineData(40, false)]
    [InlineData(60, true)]
    public void More_than_half_a_keepalive_is_bad(double ms, bool bad)
    {
        var log = new LatenessLog();
        log.Met(TimeSpan.FromMilliseconds(ms), LeaseClock.Now, Keepalive);
        Assert.Equal(bad, log.BadOfLate);
    }
}
