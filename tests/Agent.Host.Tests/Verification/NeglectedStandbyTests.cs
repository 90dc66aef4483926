using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>One thing breaks on the standby of the README's pair. The status says so before the failover that would find it.</summary>
[Trait("Suite", "extended")]
public sealed class NeglectedStandbyTests(ITestOutputHelper output)
{
    private const int Owner = 1, Standby = 2;

    private static readonly TruthSite Pair = TruthSite.All.Single(site => site.Name == "init-ipv4");

    private static readonly Dictionary<string, (Action<TruthCluster> Break, string Announced)> Faults = new()
    {
        ["program"] = (c => c.StopProxy(Standby), "fails on lb2: connection refused"),
        ["firewall"] = (c => c.Firewall(Standby), "on the standby lb2: its port 80 fails a test that lb1 passes"),
        ["port"] = (c => c.Input(Standby, "iif != lo tcp dport 80 reject with tcp reset"), "passes (connection refused)"),
        ["configuration"] = (c => c.ProxyRule(Standby, "proxy"), "on the standby lb2: its port 80 fails a test"),
        ["NET_ADMIN"] = (c => RestartWithout(c, "net_admin"), "lb2: the agent lacks the capability CAP_NET_ADMIN"),
        ["NET_RAW"] = (c => RestartWithout(c, "net_raw"), "lb2: the agent lacks the capability CAP_NET_RAW"),
    };

    [RootFact]
    public Task Each_fault_is_a_warning_that_names_the_standby_and_moves_nothing() => Task.WhenAll(Faults.Select(fault =>
        Task.Factory.StartNew(() => Play(fault.Value.Break, fault.Value.Announced), TaskCreationOptions.LongRunning)));

    [RootFact]
    public void A_port_that_is_open_only_at_the_VIP_raises_no_warning_until_the_owner_differs()
    {
        using var cluster = Start();
        cluster.Until(() => cluster.Report(Standby).PortTests is [{ Failure: null }], "the owner is not tested");
        var rule = $"iif != lo ip daddr != {cluster.Vip} tcp dport 80 drop";
        var reopenOwner = cluster.Input(Owner, rule);
        cluster.Input(Standby, rule);

        cluster.Until(() => HasFailedTest(cluster, cluster.Status()), "the standby's test does not fail");
        Assert.True(cluster.IsCalm(), cluster.Status());
        reopenOwner();
        cluster.Until(() => cluster.Status().Contains("[host-unready]"), "the difference is not reported");
    }

    [RootFact]
    public void A_node_without_NET_RAW_remains_the_last_resort()
    {
        using var cluster = Start();
        RestartWithout(cluster, "net_raw");
        cluster.Until(() => cluster.Status().Contains("CAP_NET_RAW"), "the capability is not named");
        cluster.PowerOff(Owner);

        cluster.Until(() => cluster.Holders() is [Standby], "the last resort does not take the VIP");
    }

    private static TruthCluster Start()
    {
        var cluster = new TruthCluster(Pair);
        cluster.Until(() => cluster.IsCalm() && cluster.Owner == Owner, "the pair is not healthy");
        return cluster;
    }

    private static bool HasFailedTest(TruthCluster cluster, string status)
    {
        Assert.DoesNotContain("[host-unready]", status);
        return cluster.Report(Owner).PortTests is [{ Failure: not null }];
    }

    private static void RestartWithout(TruthCluster cluster, string capability)
    {
        cluster.Kill(Standby);
        cluster.Wrapper = _ => ["setpriv", $"--bounding-set=-{capability}", $"--inh-caps=-{capability}", "--"];
        cluster.Start(Standby);
    }

    private void Play(Action<TruthCluster> fault, string announced)
    {
        using var cluster = Start();
        cluster.Reader = Owner;
        fault(cluster);

        cluster.Until(() => cluster.Status().Contains(announced), $"the status lacks \"{announced}\"");
        var status = cluster.Status();
        output.WriteLine(string.Join('\n', status.Split('\n').Where(line => line.Split(' ')[0] is "verdict" or "problem" or "remedy")));
        Assert.DoesNotContain(" Healthy", status);
        Assert.Equal([Owner], cluster.Holders());
    }
}
