using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>Each event has its place in the store, and then its time.</summary>
public sealed class RebootsTests
{
    [Fact]
    public void A_restart_in_place_hides_no_later_reboot() =>
        Assert.Equal([1, 6], Among(Start(1, 0), Start(3, 10), Replaced(2, 11), Start(5, 12), Replaced(4, 13), Start(6, 50)));

    [Fact]
    public void Neither_does_one_whose_start_has_left_the_history() => Assert.Equal([6], Among(Replaced(4, 13), Start(6, 50)));

    [Fact]
    public void An_agent_that_rejoins_after_a_disk_failure_inherits_nothing() =>
        Assert.Equal([1, 3], Among(Start(1, 0), Replaced(2, 10), Start(3, 11)));

    private static IEnumerable<long> Among(params ClusterEvent[] history) =>
        history.Where(new Reboots(history).Includes).Select(e => e.Id);

    private static ClusterEvent Start(long id, long order) =>
        new(id, "c", "a", order, default, EventKind.AgentStarted, default, new Dictionary<string, string>(StringComparer.Ordinal));

    private static ClusterEvent Replaced(long id, long order) => Start(id, order) with
    {
        Kind = EventKind.AgentStopped,
        Data = new Dictionary<string, string>(StringComparer.Ordinal) { ["reason"] = "replaced" },
    };
}
