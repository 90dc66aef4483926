using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Verification;

public sealed class PortRepairsTests
{
    private readonly PortRepairs _repairs = new("lb1");

    [Fact]
    public void A_port_that_was_never_seen_closed_shows_no_repair() => Assert.False(_repairs.AreComplete("web", [Open(80)]));

    [Fact]
    public void Every_closed_port_must_pass_again()
    {
        Assert.False(_repairs.AreComplete("web", [Closed(80), Closed(443)]));
        Assert.False(_repairs.AreComplete("web", [Open(80)]));
        Assert.False(_repairs.AreComplete("web", [Open(80), Open(443) with { Node = "lb3" }, Open(443) with { Group = "mail" }]));
        Assert.True(_repairs.AreComplete("web", [Open(80), Open(443)]));
    }

    [Fact]
    public void A_repair_counts_for_one_yield()
    {
        _repairs.AreComplete("web", [Closed(80)]);

        _repairs.KeepOnly(_ => false);

        Assert.False(_repairs.AreComplete("web", [Open(80)]));
    }

    private static PortTest Open(int port) => new("web", "lb1", port);

    private static PortTest Closed(int port) => new("web", "lb1", port, TestFailure.Refused);
}
