using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Watchdog;

namespace ClusterPortal.Agent.Linux.Tests.Watchdog;

/// <summary>Against models of drivers: no test opens a watchdog outside a guest.</summary>
public sealed class WatchdogTimingTests
{
    [Theory]
    [InlineData(10)]
    [InlineData(5)]
    [InlineData(60)]
    public void A_pretimeout_like_that_of_hpwdt_is_cleared(int seconds)
    {
        var driver = new Driver { Pretimeout = 9 };
        Assert.Equal(new WatchdogTiming(seconds, 0), WatchdogTiming.Negotiate("dog", seconds, driver.Ask));
        Assert.Equal((seconds, 0), (driver.Timeout, driver.Pretimeout));
    }

    [Theory]
    [InlineData(100, 19)]
    [InlineData(15, 10)]
    public void A_pretimeout_that_stays_extends_the_timeout_where_the_driver_allows(int longest, int expected)
    {
        var driver = new Driver { Pretimeout = 9, Fixed = true, Longest = longest };
        Assert.Equal(new WatchdogTiming(expected, 9), WatchdogTiming.Negotiate("dog", 10, driver.Ask));
        Assert.Equal(expected, driver.Timeout);
    }

    [Fact]
    public void A_pretimeout_that_leaves_no_time_is_refused()
    {
        var driver = new Driver { Pretimeout = 9, Fixed = true, Longest = 9 };
        var refusal = Assert.Throws<KernelException>(() => WatchdogTiming.Negotiate("dog", 9, driver.Ask));
        Assert.Contains("pretimeout of 9 s", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_driver_without_pretimeouts_may_round_the_timeout() =>
        Assert.Equal(new WatchdogTiming(16, 0), WatchdogTiming.Negotiate("dog", 10, (uint request, ref int value) =>
        {
            value = 16;
            return request == WatchdogTiming.SetTimeout ? 0 : Errno.NotSupported;
        }));

    private sealed class Driver
    {
        public int Timeout { get; private set; } = 30;

        public int Pretimeout { get; set; }

        public bool Fixed { get; init; }

        public int Longest { get; init; } = int.MaxValue;

        public int Ask(uint request, ref int value)
        {
            if (request == WatchdogTiming.GetPretimeout)
                value = Pretimeout;
            else if (request == WatchdogTiming.SetPretimeout && !Fixed)
                Pretimeout = value;
            else if (request == WatchdogTiming.SetTimeout && value <= Longest)
                Timeout = value;
            else
                return Errno.Invalid;
            return 0;
        }
    }
}
