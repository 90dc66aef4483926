using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>A firewall drops the heartbeats of a running pair.</summary>
public sealed class SplitPairTests(ITestOutputHelper output)
{
    [RootFact]
    public void Clients_of_an_IPv6_VIP_stay_with_one_node() => Split(ipv6: true, peer: null, sessions: 4);

    [Theory]
    [Trait("Suite", "soak")]
    [InlineData(false, null)]
    [InlineData(true, null)]
    [InlineData(true, "fd89::2")]
    public void Clients_stay_beyond_the_periodic_announcements(bool ipv6, string? peer) => Split(ipv6, peer, sessions: 15);

    /// <param name="peer">On a private link, by which the nodes cannot recognise each other on the VIP's.</param>
    private void Split(bool ipv6, string? peer, int sessions)
    {
        using var pair = new ServingPair(ipv6);
        pair.Form(peer);
        Block();

        var served = Enumerable.Range(0, sessions).Select(_ => pair.Session()).ToList();
        var status = pair.Ask(1, "status");
        output.WriteLine($"sessions by host (0: broken): {string.Join(' ', served)}\n{status}");
        Assert.DoesNotContain(0, served);
        var chosen = Assert.Single(served.Distinct());
        Assert.Contains("firewall", status);
        Assert.Contains(peer is null ? $"b is alive and answers for {pair.Service}, but its heartbeats do not arrive" : "MAC", status);
        Assert.Equal(peer is not null, status.Contains("b is lost", StringComparison.Ordinal));

        // The client's own retries would take at least 8 s.
        pair.Network.Isolate(chosen);
        var gap = pair.WaitForServer(3 - chosen);
        output.WriteLine($"the other node has the client after {gap.TotalSeconds:0.0} s");
        Assert.InRange(gap.TotalSeconds, 0, 7);

        pair.Network.Rejoin(chosen);
        Heal();
        Block();
        Heal();

        void Block()
        {
            pair.Block(1);
            pair.Block(2);
            pair.Until(() => SeesRival(1) && SeesRival(2), "the nodes do not notice each other");
        }

        void Heal()
        {
            pair.Unblock(1);
            pair.Unblock(2);
            pair.Until(() => pair.Holds(1) != pair.Holds(2), "there is not one owner");
            Assert.InRange(pair.WaitForServer(pair.Holds(1) ? 1 : 2).TotalSeconds, 0, 7);
            pair.Until(() => !SeesRival(1) && !SeesRival(2), "a warning stays");
        }

        bool SeesRival(int host) => pair.Report(host).Warnings.Any(warning => warning.Contains(pair.Service, StringComparison.Ordinal));
    }
}
