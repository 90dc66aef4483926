using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Checks.Tests;

public sealed class CheckCounterTests
{
    [Theory]
    // f: a failed attempt, s: a successful one; after each: ? not known, + up, - down
    [InlineData(1, 1, "f-s+f-")]
    [InlineData(3, 1, "f?f?f-f-s+f+f+s+f+f+f-")]
    [InlineData(3, 1, "f?s+")]
    [InlineData(1, 2, "s+f-s-s+")]
    [InlineData(1, 2, "f-s-f-s-s+")]
    public void The_declared_counts_in_a_row_decide(int failureCount, int recoveryCount, string story)
    {
        var counter = new CheckCounter();
        for (var i = 0; i < story.Length; i += 2)
        {
            counter = counter.Add(story[i] == 's', failureCount, recoveryCount);
            Assert.Equal(story[i + 1], counter.IsUp switch { null => '?', true => '+', false => '-' });
        }
    }

    [Fact]
    public void Its_state_tells_a_server_that_begins_to_fail()
    {
        var counter = new CheckCounter();
        Assert.Equal(CheckState.Unknown, counter.State);
        counter = counter.Add(ok: true, 2, 1);
        Assert.Equal(CheckState.Up, counter.State);
        counter = counter.Add(ok: false, 2, 1);
        Assert.Equal(CheckState.Failing, counter.State);
        counter = counter.Add(ok: false, 2, 1);
        Assert.Equal(CheckState.Down, counter.State);
    }
}
