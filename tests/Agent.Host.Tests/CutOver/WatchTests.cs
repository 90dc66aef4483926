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
        if (reports.Count < 2)
            return null;
        var view = ClusterView.Of(MemberStatus.Of(Topology, reports) with { SeenFrom = null });
        _seen.UnionWith(view.Problems.Where(one => one.Severity > ProblemSeverity.Info).Select(one => one.Code));
        return view;
    }
}
