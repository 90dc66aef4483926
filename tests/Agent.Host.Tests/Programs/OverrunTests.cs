using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Tests.Programs;

public sealed class OverrunTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(100);

    [Fact]
    public void A_program_that_makes_progress_outlasts_its_timeout() =>
        Assert.True(ProgramRun.Run(new("sleep", "0.5") { Overrun = new(() => true) }, Timeout).Ok);

    [Fact]
    public void It_is_ended_once_its_progress_stops()
    {
        var looks = 0;
        var end = ProgramRun.Run(new("sleep", "60") { Overrun = new(() => ++looks <= 3) }, Timeout);

        Assert.Null(end.ExitCode);
        Assert.True(looks > 3);
    }

    [Fact]
    public void It_is_ended_despite_its_progress_when_that_is_no_longer_allowed()
    {
        var looks = 0;
        var overrun = new Overrun(() => true) { IsAllowed = () => ++looks <= 3 };

        Assert.Null(ProgramRun.Run(new("sleep", "60") { Overrun = overrun }, Timeout).ExitCode);
    }
}
