using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>When a failing server loses the clients that it has.</summary>
public sealed class FailureRunTests
{
    private static readonly CheckOutcome Late = new(Ok: false, Sentence.Verbatim("late"), TimeSpan.FromSeconds(1));

    [Theory]
    [InlineData(2, 1, 6)]
    [InlineData(10, 5, 2)]
    [InlineData(60, 30, 2)]
    public void A_failure_lasts_after_ten_seconds_and_two_attempts(int intervalSeconds, int timeoutSeconds, int attempts)
    {
        var outcome = Late with { Took = TimeSpan.FromSeconds(timeoutSeconds) };
        var run = default(FailureRun);
        for (var attempt = 1; attempt <= attempts; attempt++)
        {
            run = run.After(outcome, attempt * intervalSeconds * TimeSpan.TicksPerSecond);
            Assert.Equal(attempt == attempts, run.IsConclusive);
        }
    }

    [Fact]
    public void A_passed_attempt_ends_the_run()
    {
        var run = default(FailureRun).After(Late, 0).After(Late with { Ok = true }, TimeSpan.TicksPerMinute);
        Assert.False(run.After(Late, 2 * TimeSpan.TicksPerMinute).IsConclusive);
    }

    [Fact]
    public void A_refusal_or_a_lost_node_is_conclusive_at_once()
    {
        Assert.True(default(FailureRun).After(Late with { Failure = TestFailure.Refused }, 0).IsConclusive);
        Assert.True(default(FailureRun).After(Late with { Decisive = true }, 0).IsConclusive);
        Assert.False(default(FailureRun).After(Late with { Failure = TestFailure.Error }, 0).IsConclusive);
    }
}
