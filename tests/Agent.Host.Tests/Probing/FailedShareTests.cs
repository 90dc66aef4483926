using ClusterPortal.Agent.Host.Health.Probing;

namespace ClusterPortal.Agent.Host.Tests.Probing;

public sealed class FailedShareTests
{
    private readonly FailedShare _share = new();
    private long _sent;

    [Fact]
    public void Requests_that_keep_failing_are_reported_until_they_stop()
    {
        Send(1_000, _ => false);
        Assert.NotNull(Send(400, i => i * 22 % 100 < 22)[^1]);
        Assert.InRange(Send(1_000, i => i * 22 % 100 < 22)[^1] ?? 0, 21, 22);
        Assert.Null(Send(750, _ => false)[^1]);
    }

    [Fact]
    public void A_failover_with_its_failback_is_no_loss() =>
        Assert.All(Send(1_000, i => i is (> 100 and < 250) or 252 or 255 or (> 500 and < 520)), percent => Assert.Null(percent));

    [Fact]
    public void A_failover_among_rare_failures_is_no_loss() =>
        Assert.All(Send(1_000, i => i is > 100 and < 250 || i % 50 == 0), percent => Assert.Null(percent));

    [Fact]
    public void A_rare_failure_is_no_loss() => Assert.All(Send(1_000, i => i % 50 == 0), percent => Assert.Null(percent));

    private List<int?> Send(int count, Func<int, bool> fails) => [.. Enumerable.Range(0, count).Select(i =>
    {
        _share.Note(new(++_sent * 20 * TimeSpan.TicksPerMillisecond), fails(i));
        return _share.Read();
    })];
}
