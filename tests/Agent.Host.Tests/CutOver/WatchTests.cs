using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;
using static ClusterPortal.Agent.Host.Tests.CutOver.UnequalPair;

namespace ClusterPortal.Agent.Host.Tests.CutOver;

/// <summary>Real agents observe real keepalived. Their reports are judged as a portal would.</summary>
[Trait("Suite", "extended")]
public sealed class WatchTests(ITestOutputHelper output) : IDisposable
{
    private const string Password = "hunter2x";
    private const string Unread = "the state of the previous software has not been read";

    private readonly UnequalPair _pair = new(output);
    private readonly HashSet<string> _seen = [];

    private ClusterTopology Topology => field ??= new()
    {
        Name = "lab",
        Timing = new() { KeepaliveMs = 2_000, WarntimeMs = 4_000, DeadtimeMs = 6_000 },
        Quorum = new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
        Nodes = [AgentCluster.NodeOf(1), AgentCluster.NodeOf(2)],
        Paths = [new() { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
        Groups =
        [
            new()
            {
                Name = "web",
                Conditions = [new ScriptCondition { Name = "check", Command = Noting("condition") }],
                Notify = [.. Enum.GetValues<NotifyEvent>().Select(on => new NotifyHook { On = on, Command = Noting("hook") })],
                Resources = [new IpResource { Name = "ip", Address = $"{AgentCluster.Vip}", PrefixLength = 24, Interface = "eth0" }],
            },
        ],
    };

    [RootFact]
    public void A_failover_is_no_outage_but_a_fault_two_masters_and_no_master_are_found()
    {
        Start();
        Until("b does not test a's VIP", view => IsSettledOn(view, "a") && view.Served.OfGroup("web")?.State == ServedState.Served);
        Assert.Contains("owner       web: a\n", _pair.Order(1, "status"));
        Assert.Equal([ProblemCode.Observing], _seen);

        File.WriteAllText(Tracked(1), "1");
        Until("the VIP has not moved", view => IsSettledOn(view, "b") && view.Served.OfGroup("web")?.State == ServedState.Served);
        Assert.Equal("a cannot take over: keepalived has web in the state FAULT.", WaitFor(ProblemCode.CannotTakeOver).Message);
        File.WriteAllText(Tracked(1), "0");
        Until("the VIP has not returned", view => IsSettledOn(view, "a") && view.Verdict.Word == VerdictWord.Observing);
        Assert.Equal([ProblemCode.CannotTakeOver, ProblemCode.Observing], _seen.Order());

        _pair.Run(2, "nft 'add table ip t; add chain ip t c { type filter hook input priority 0; }; add rule t c ip protocol 112 drop'");
        Assert.Equal(["a", "b"], WaitFor(ProblemCode.AddressTwice).Nodes);

        StopKeepalived(2);
        Assert.Equal("b cannot take over: keepalived does not run.", WaitFor(ProblemCode.CannotTakeOver).Message);
        StopKeepalived(1);
        Assert.Equal(["cannot-take-over:a", "cannot-take-over:b"], WaitFor(ProblemCode.AddressNowhere).Causes);
        WaitFor(ProblemCode.NotServed);
    }

    [RootFact]
    public void An_edited_password_is_named_by_file_and_line_and_never_shown()
    {
        Start();
        Until("the files are not read", view => view.Reports.All(report => report.CutOver?.Watch?.Settings.Count > 0));
        Assert.DoesNotContain(ProblemCode.FilesDiffer, _seen);

        File.WriteAllText(_pair.FileOf(2), File.ReadAllText(_pair.FileOf(2)).Replace(Password, "hunter2y"));

        Assert.Equal($"The nodes' files differ in auth_pass (10.88.0.50): a:{_pair.FileOf(1)}:8, b:{_pair.FileOf(2)}:8.",
            WaitFor(ProblemCode.FilesDiffer).Message);
        Assert.DoesNotContain("hunter2", _pair.Order(2, "report") + _pair.Order(2, "status") + _pair.Logs());
    }

    [RootFact]
    public void Watching_changes_nothing_and_runs_no_script_also_after_a_restart_without_keepalived()
    {
        StartKeepalived();
        var before = Hosts();
        _pair.StartAll(Topology);
        Until("b does not test a's VIP", view => IsSettledOn(view, "a") && view.Served.OfGroup("web")?.State == ServedState.Served);
        Assert.Equal(before, Hosts());

        StopKeepalived(2);
        StopKeepalived(1);
        before = Hosts();
        foreach (var host in _pair.Network.Hosts)
        {
            _pair.Kill(host);
            _pair.Start(host);
        }

        WaitFor(ProblemCode.AddressNowhere);
        Assert.Equal(before, Hosts());
        Assert.Empty(_pair.Journal);
    }

    [RootFact]
    public void A_weighted_script_that_failed_before_the_agents_started_and_a_stopped_process_are_found_without_a_signal()
    {
        StartUsualPair();
        File.Delete(Tracked(2));
        _pair.Until(() => _pair.SystemLog.Has("VRRP_Script(check) failed"), "b's script has not failed");
        _pair.StartAll(Topology);
        WaitForFaults("b cannot take over: keepalived's script check fails.");
        File.WriteAllText(Tracked(2), "");
        WaitForFaults();

        _pair.Run(2, $"kill -STOP $(cat {_pair.FileOf(2)}.vrrp.pid)");
        WaitForFaults("It is unknown whether b can take over: keepalived's VRRP process is stopped.");
        _pair.Run(2, $"kill -CONT $(cat {_pair.FileOf(2)}.vrrp.pid)");
        WaitForFaults();
        Assert.Empty(Directory.GetFiles(_pair.PathOf(""), "keepalived.data", SearchOption.AllDirectories));
    }

    [RootFact]
    public void What_the_journal_has_lost_is_unknown_until_a_reload_and_what_was_read_outlasts_rotation_and_restart()
    {
        StartUsualPair();
        _pair.SystemLog.Erase();
        _pair.StartAll(Topology);
        WaitForFaults(NoResult("a"), NoResult("b"));
        foreach (var host in _pair.Network.Hosts)
            _pair.Run(host, $"kill -HUP $(cat {_pair.FileOf(host)}.pid)");
        WaitForFaults();

        _pair.SystemLog.Erase();
        File.Delete(Tracked(1));
        WaitForFaults("a cannot take over: keepalived's script check fails.");
        File.WriteAllText(Tracked(1), "");
        WaitForFaults();
        StopAgent(2);
        _pair.Start(2);
        WaitForFaults();

        StopAgent(2);
        var stopped = DateTimeOffset.UtcNow;
        File.Delete(Tracked(2));
        _pair.Until(() => _pair.SystemLog.Count("VRRP_Script(check) failed") == 2, "b's script has not failed");
        Wait.Until(() => DateTimeOffset.UtcNow - stopped > TimeSpan.FromSeconds(1), "the journal counts in seconds");
        _pair.SystemLog.Erase();
        _pair.Start(2);
        WaitForFaults(NoResult("b"));

        static string NoResult(string node) =>
            $"It is unknown whether {node} can take over: the journal has no result of keepalived's script check.";
    }

    [RootFact]
    public void Without_a_log_a_pair_that_tracks_nothing_is_well_and_a_missing_VRRP_process_is_not()
    {
        foreach (var host in _pair.Network.Hosts)
            _pair.StartKeepalived(host, Instance(host == 1 ? 200 : 100, UnequalPair.Vips), "--no-syslog");
        _pair.WaitUntilServedBy("a");
        _pair.StartAll(Topology);
        WaitForFaults();

        _pair.Run(2, $"kill -STOP $(cat {_pair.FileOf(2)}.pid); kill -KILL $(cat {_pair.FileOf(2)}.vrrp.pid)");
        WaitForFaults("It is unknown whether b can take over: keepalived has no working VRRP process.");
        _pair.Run(2, $"kill -CONT $(cat {_pair.FileOf(2)}.pid)");
        WaitForFaults();
    }

    public void Dispose() => _pair.Dispose();

    private static bool IsSettledOn(ClusterView view, string node) =>
        view.Group("web")!.Owners.SequenceEqual([node]) && !Watching.IsChanging(view, "web");

    private string[] Noting(string word) => ["sh", "-c", $"echo {word} >>{_pair.PathOf("journal")}"];

    private string Tracked(int host) => _pair.PathOf($"fault{host}");

    private void Start()
    {
        StartKeepalived();
        _pair.StartAll(Topology);
    }

    private void StartKeepalived()
    {
        foreach (var host in _pair.Network.Hosts)
        {
            File.WriteAllText(Tracked(host), "0");
            var lines = $"advert_int 2\nauthentication {{\nauth_pass {Password}\nauth_type PASS\n}}\n"
                + UnequalPair.Vips + "track_file {\nfault weight 0\n}\n";
            var tracker = $"track_file fault {{\nfile {Tracked(host)}\n}}\n";
            File.WriteAllText(_pair.PathOf($"tracker{host}.conf"), tracker);
            _pair.StartKeepalived(host, $"include {_pair.PathOf($"tracker{host}.conf")}\n" + Instance(host == 1 ? 200 : 100, lines));
        }

        _pair.WaitUntilServedBy("a");
    }

    /// <summary>A script with a weight, as for HAProxy, that succeeds while the host's file exists.</summary>
    private void StartUsualPair()
    {
        foreach (var host in _pair.Network.Hosts)
        {
            File.WriteAllText(Tracked(host), "");
            _pair.StartKeepalived(host, Tracking($"/usr/bin/test -e {Tracked(host)}", "weight 20", host == 1 ? 101 : 100));
        }

        _pair.WaitUntilServedBy("a");
    }

    private void StopAgent(int host)
    {
        Tool.Signal(_pair[host], "TERM");
        Assert.True(_pair[host].WaitForExit(Wait.Patience));
    }

    private void WaitForFaults(params string[] messages) => Until($"the faults are not [{string.Join(' ', messages)}]",
        view => view.Problems.Where(one => one.Code == ProblemCode.CannotTakeOver).Select(one => one.Message).SequenceEqual(messages));

    private void StopKeepalived(int host)
    {
        var pidFile = _pair.FileOf(host) + ".pid";
        _pair.Run(host, $"kill $(cat {pidFile})");
        _pair.Until(() => !File.Exists(pidFile), "keepalived has not stopped");
    }

    /// <summary>All that an agent might change, and keepalived's processes and file.</summary>
    private string Hosts() => string.Concat(_pair.Network.Hosts.Select(host => _pair.Run(host,
        "ip -4 address; ip -4 route; ip rule; nft list ruleset; tc qdisc; cat /proc/net/ip_vs 2>/dev/null || true; "
        + "grep -rs . /proc/sys/net/ipv4/conf /proc/sys/net/ipv4/ip_* /proc/sys/net/ipv6/conf || true; "
        + $"cat {_pair.FileOf(host)}*")));

    private ClusterProblem WaitFor(string code) =>
        Until($"there is no {code}", view => view.Problems.Any(one => one.Code == code)).Problems.First(one => one.Code == code);

    private ClusterView Until(string otherwise, Func<ClusterView, bool> condition)
    {
        ClusterView? view = null;
        Wait.Until(() => (view = Look()) is not null && condition(view),
            () => $"{otherwise}: {string.Join(' ', view?.Problems.Select(one => one.Message) ?? [])}\n{_pair.Logs()}");
        return view!;
    }

    /// <summary>Null until both agents watch.</summary>
    private ClusterView? Look()
    {
        var reports = _pair.Network.Hosts.Select(_pair.TryReport).OfType<NodeReport>().Where(Watching.HasWatch).ToList();
        if (reports.Count < 2 || reports.Exists(report => report.CutOver!.Watch!.Fault == Unread))
            return null;
        var view = ClusterView.Of(MemberStatus.Of(Topology, reports) with { SeenFrom = null });
        _seen.UnionWith(view.Problems.Where(one => one.Severity > ProblemSeverity.Info).Select(one => one.Code));
        return view;
    }
}
