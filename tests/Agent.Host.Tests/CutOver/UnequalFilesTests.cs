using Xunit.Abstractions;
using static ClusterPortal.Agent.Host.Tests.CutOver.UnequalPair;

namespace ClusterPortal.Agent.Host.Tests.CutOver;

/// <summary>init reads only a's keepalived.conf, and b's differs. Real keepalived and real agents, judged by a client.</summary>
public sealed class UnequalFilesTests(ITestOutputHelper output) : IDisposable
{
    private const string Curl = "/usr/bin/curl -fsm 1 --noproxy 10.88.0.0/24 http://10.88.0.";

    private readonly UnequalPair _pair = new(output);

    [RootFact]
    [Trait("Suite", "extended")]
    public void The_standby_fails_over_with_its_own_interface_check_and_hook()
    {
        _pair.Run(2, "ip link set eth0 down; ip link set eth0 name ens3; ip link set ens3 up");
        Start(Tracking(Curl + 1, "fall 3", 110, _pair.Hook("master", "a-leads")),
            Tracking(Curl + 2, "fall 3", 90, _pair.Hook("master", "b-leads"), "ens3"));
        var said = _pair.Agent(2, "take-over");

        _pair.PowerOff(1);
        _pair.WaitUntilServedBy("b");
        _pair.Until(() => _pair.Journal is ["a-leads", "b-leads"], "b's hook has not run");
        Assert.Contains("check-2 passing", _pair.Order(2, "status"));
        Assert.Contains($"as in {_pair.FileOf(2)}:2.", said);
        Assert.DoesNotContain("risk", said);
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void The_master_of_an_instance_without_a_VIP_stays_master() => TakeOverWithoutVip(hooks => Instance(99, hooks));

    [RootFact]
    [Trait("Suite", "soak")]
    public void The_master_of_a_sync_group_without_a_VIP_stays_master() => TakeOverWithoutVip(hooks =>
        Instance(99, "") + Instance(99, "", "eth1").Replace("web", "back")
        + $"vrrp_sync_group VG_1 {{\ngroup {{\nweb\nback\n}}\n{hooks}}}\n");

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_weight_moves_the_VIP_by_the_peers_real_priority_and_preemption()
    {
        var said = Start(Tracking(Curl + 1, "weight 2", 101, "nopreempt\n"), Tracking(Curl + 2, "weight 2", 100));
        Assert.DoesNotMatch("too small|priority\\.b|assumed to have", said);
        _pair.Agent(1, "take-over --dry-run --allow none");
        _pair.Agent(1, "take-over --allow none");
        _pair.WaitUntilServedBy("a");
        _pair.StopServer(1);
        _pair.WaitUntilServedBy("b");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_check_for_keepalived_stops_the_take_over_until_it_is_removed()
    {
        var said = Start(Tracking("/usr/bin/pgrep keepalived", "fall 5", 110), Tracking("/usr/bin/pgrep keepalived", "fall 5", 90));
        Assert.DoesNotContain("Prepare", _pair.Agent(1, "take-over", exitCode: 1));
        Assert.EndsWith(":2)", Assert.Single(said.Split('\n'), line => line.Contains("This check looks for keepalived")));

        File.WriteAllText(_pair.PathOf("edit.yaml"), _pair.Agent(1, "export").Replace("/usr/bin/pgrep", "/bin/true"));
        _pair.Agent(1, $"apply -f {_pair.PathOf("edit.yaml")}");
        Assert.Contains("has been edited", _pair.Agent(1, "take-over --allow none"));
        _pair.PowerOff(1);
        _pair.WaitUntilServedBy("b");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_script_that_fails_without_keepalived_is_named_and_handed_back_whatever_its_fall()
    {
        File.WriteAllText(_pair.PathOf("check.sh"), "ss -Hwan | grep -q :112");
        var script = "/bin/sh " + _pair.PathOf("check.sh");
        Start(Tracking(script, "fall 30", 110), Tracking(script, "fall 30", 100));
        Assert.Matches("check of web fails on a without the previous.*in charge again", _pair.Agent(1, "take-over", exitCode: 1));
        _pair.WaitUntilServedBy("a");
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void A_script_that_fails_over_by_stopping_keepalived_is_a_risk()
    {
        var script = _pair.PathOf("web.sh");
        File.WriteAllText(script, "if false; then systemctl --no-block stop keepalived; fi");
        Start(Tracking("/bin/sh " + script, "", 110), Tracking("/bin/sh " + script, "", 100));
        Assert.Contains($"b: The script {script} stops", _pair.Agent(1, "take-over --allow none", exitCode: 1));

        File.WriteAllText(script, "true || pgrep [k]eepalived");
        Assert.Contains($"b: The script {script} looks for", _pair.Agent(1, "take-over --allow none", exitCode: 1));

        File.WriteAllText(script, "# systemctl stop keepalived\ntest ! -e /etc/keepalived/down");
        _pair.Agent(1, "take-over --allow none");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_standby_whose_check_fails_is_a_warning_and_under_allow_a_refusal()
    {
        _pair.StopServer(2);
        Start(Tracking(Curl + 1, "", 110), Tracking(Curl + 2, "", 100));
        Assert.Contains("No standby could run the group web. On b, check-2", _pair.Agent(1, "take-over --allow none", exitCode: 1));
        Assert.Contains("Take-over risk: No standby", _pair.Agent(1, "take-over </dev/null"));
        _pair.WaitUntilServedBy("a");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_check_of_the_first_nodes_address_means_each_nodes_own()
    {
        _pair.InitAndJoin("--vip 10.88.0.50/24 --check http://10.88.0.1/health");
        _pair.WaitUntilServedBy("a");
        _pair.StopServer(1);
        _pair.WaitUntilServedBy("b");
        Assert.Contains("check-2 passing", _pair.Order(2, "status"));
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_pair_whose_nodes_list_only_themselves_fails_over_with_its_server()
    {
        static string Own(int host) => Instance(120 - host, UnequalPair.Vips)
            + "virtual_server 10.88.0.50 80 {\nprotocol TCP\nlb_kind DR\n"
            + $"real_server 10.88.0.{host} 80 {{\nnotify_down /bin/true\nTCP_CHECK {{\n}}\n}}\n}}\n";
        Assert.Contains("becomes a condition", Start(Own(1), Own(2)));
        _pair.Agent(1, "take-over --allow none");
        _pair.WaitUntilServedBy("a");
        _pair.StopServer(1);
        _pair.WaitUntilServedBy("b");
    }

    public void Dispose() => _pair.Dispose();

    private string Start(string a, string b)
    {
        _pair.StartKeepalived(1, a);
        _pair.StartKeepalived(2, b);
        var said = _pair.InitAndJoin();
        _pair.WaitUntilServedBy("a");
        return said;
    }

    private void TakeOverWithoutVip(Func<string, string> configuration)
    {
        _pair.StartKeepalived(1, configuration(_pair.Hook("master", "a-leads") + _pair.Hook("backup", "a-follows")));
        _pair.Until(() => _pair.Journal.Contains("a-leads"), "a is not master");
        _pair.StartKeepalived(2, configuration(_pair.Hook("master", "b-leads") + _pair.Hook("backup", "b-follows")));
        _pair.InitAndJoin();
        _pair.Until(() => _pair.Journal.Contains("b-follows"), "b is not backup");
        var before = _pair.Journal;

        Assert.Contains("runs on a.", _pair.Agent(1, "take-over"));
        _pair.Until(() => !_pair.Report(2).Membership.Standby, "b stays in standby");
        Assert.Equal(before, _pair.Journal);
        _pair.PowerOff(1);
        _pair.Until(() => _pair.Journal.Length > before.Length, "b does not take over");
        Assert.Equal([.. before, "b-leads"], _pair.Journal);
    }
}
