using Xunit.Abstractions;

namespace ClusterPortal.Journey.Tests;

/// <summary>The README's demo, in the clone that <c>./portal test journey</c> gives to an ordinary user.</summary>
[Trait("Suite", "journey")]
public sealed class ReadmeTests(ITestOutputHelper output)
{
    private const string User = "newcomer", Cluster = "lvs-dr-pair", SudoPrompt = "password for " + User;
    private const string Healthy = "192.168.2.254 is on lvs-master. Quorum 4 of 4 votes";
    private const string EnabledServices = "find /etc/systemd/system /etc/rc[2S].d -type l ! -name 'K*' | sort";

    [Fact]
    public async Task A_new_user_watches_the_demo_fail_over_and_nothing_is_left()
    {
        Assert.DoesNotContain("sbin", Run("echo $PATH; test ! -e ~/.nuget"), StringComparison.Ordinal);
        var services = Run(EnabledServices);
        using var up = FreshMachine.Open(User, "cd clusterportal && " + Readme("./portal up"));
        try
        {
            up.WaitFor(SudoPrompt);
            up.Type(User + "\n");
            up.WaitFor("Ctrl-C stops");
            await Visit.CheckAsync(up.WaitFor(@"(?<=Sign in once by: )\S+"), Cluster, WatchFailoverAsync);
            await Visit.CheckAsync(Run("./portal demo link"), Cluster, visit => visit.SeesAsync("h1", Cluster));
            up.Type(Terminal.CtrlC);
            Assert.Equal(0, up.WaitForExit());
        }
        finally
        {
            output.WriteLine(up.Screen);
        }

        Assert.Single(up.Screen.Split('\n'), line => line.Contains(SudoPrompt, StringComparison.Ordinal));
        Assert.Single(up.Screen.Split('\n'), line => line.Contains("compiled Server", StringComparison.Ordinal));
        Wait.Until(() => Processes() == "", () => $"these processes are left:\n{Processes()}", TimeSpan.FromSeconds(20), pauseMs: 200);
        Assert.Equal("", Run("test ! -e .portal/run && git status --porcelain"));
        Assert.Equal(services, Run(EnabledServices));
    }

    private static async Task WatchFailoverAsync(Visit visit)
    {
        await visit.SeesAsync("h1", Cluster);
        await ServedByAsync(visit, "lvs-master", Healthy);
        await visit.SeesAsync("[data-connection]:visible", "Live");
        await visit.SeesAsync("main", "No recent failover");
        await visit.PictureAsync("before");

        Run(Readme("./portal demo kill"));
        await ServedByAsync(visit, "lvs-backup", "Failed over to lvs-backup lvs-master is lost. Clients are served");
        await visit.SeesAsync(".path .nodes .active:has(.vip)", "lvs-backup");
        await visit.SeesAsync(".verdict", "Downtime:");
        await visit.PictureAsync("after");

        await visit.PressAsync("Power on lvs-master…");
        await visit.PressAsync("Start lvs-master");
        await ServedByAsync(visit, "lvs-master", Healthy);
    }

    /// <summary>The page has this verdict, the node has the VIP, and a client gets its page.</summary>
    private static async Task ServedByAsync(Visit visit, string node, string verdict)
    {
        await visit.SeesAsync(".verdict", verdict);
        Assert.Contains("192.168.2.254/", Run($"./portal demo run {node} ip address show eth0"), StringComparison.Ordinal);
        Wait.Until(() => Run("./portal demo run client curl -s -m 1 --noproxy '*' http://192.168.2.254/ || true")
            .Contains("test Page", StringComparison.Ordinal));
    }

    private static string Processes() => FreshMachine.ProcessesOf(User) + FreshMachine.ProcessesOf("postgres");

    private static string Readme(string beginning) =>
        Repository.CommandIn(FreshMachine.PathOf($"/home/{User}/clusterportal/README.md"), beginning);

    private static string Run(string line) => FreshMachine.Run(User, "cd clusterportal && " + line);
}
