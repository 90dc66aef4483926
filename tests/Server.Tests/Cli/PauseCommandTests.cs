using ClusterPortal.Server.Tests.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>A pause of the network, through a portal and its command line.</summary>
[Collection(PortalCollection.Name)]
public sealed class PauseCommandTests(PortalFixture portal)
{
    private const string Told = "The network paused for 4 s. Nothing moved.";

    private readonly string _name = Samples.Name();

    [Fact]
    public async Task A_reboot_of_the_switch_is_predicted_and_a_hold_is_shown()
    {
        var healthy = Pictures.Healthy(Samples.Topology(_name), "lb1");
        await portal.CreateAsync(healthy.Topology);
        await using var cluster = new PlayedStatus(portal, healthy);
        using var user = await UserAsync();
        Assert.Matches(@"vip +lb1 +lb1 +30\d{3} ms", await user.OkAsync("preview", "--reboot-switch", "30"));

        var held = new GroupReport { Group = "vip", State = GroupState.Starting, HoldRemainingMs = 42_000 };
        cluster.Show(healthy.With("lb1", report => report with { Groups = [held], Addresses = [] }));
        await portal.UntilAsync(_name, status => status.Problems!.Any(problem => problem.Code == ProblemCode.GroupDown));
        Assert.Contains("vip held on lb1 (42 s left)", await user.OkAsync("status"), StringComparison.Ordinal);
        Assert.Contains("are held: they keep running for up to 42 s more", await user.OkAsync("status"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pause_is_one_message_and_one_event()
    {
        await using var receiver = await Receiver.StartAsync();
        await portal.CreateAsync(Samples.Topology(_name) with { Alerts = new() { Webhooks = [receiver.Url] } });
        await using var owner = await TestAgent.ConnectAsync(portal, _name, "lb1");
        await owner.EventsAsync(
            TestAgent.Event(1, EventKind.GroupStarted, 0, ("group", "vip")),
            TestAgent.Event(2, EventKind.LeaseLost, 0, ("groups", "vip")),
            TestAgent.Event(3, EventKind.GroupStopping, 0, ("group", "vip"), ("reason", "lease-lost")),
            TestAgent.Event(4, EventKind.PoolLow, 0, ("service", "web"), ("up", "0"), ("minimum", "1")),
            TestAgent.Event(5, EventKind.FallbackOn, 0, ("service", "web")),
            TestAgent.Event(6, EventKind.LeaseGained),
            TestAgent.Event(7, EventKind.GroupStarted, 0, ("group", "vip")),
            TestAgent.Event(8, EventKind.FallbackOff, 0, ("service", "web")),
            TestAgent.Event(9, EventKind.NetworkPaused, 0, ("durationMs", "4100"), ("groups", "")),
            TestAgent.Event(10, EventKind.PoolRestored, 0, ("service", "web"), ("up", "2"), ("minimum", "1")));

        await receiver.ToldAsync(Told);
        using var user = await UserAsync();
        Assert.Contains(Told, await user.OkAsync("events"), StringComparison.Ordinal);

        // Messages keep their order, so this later one shows that no other is on its way.
        await owner.EventsAsync(TestAgent.Event(11, EventKind.PoolLow, 0, ("service", "api"), ("up", "0"), ("minimum", "1")));
        await receiver.ToldAsync("api");
        Assert.Equal([EventKind.NetworkPaused, EventKind.PoolLow], receiver.Alerts.Select(alert => (string?)alert["kind"]));
    }

    private async Task<CliUser> UserAsync()
    {
        var user = new CliUser();
        user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Viewer);
        user.Variables["CLUSTERPORTAL_CLUSTER"] = _name;
        return user;
    }
}
