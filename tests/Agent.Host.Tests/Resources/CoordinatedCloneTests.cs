using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real agents with an OCF agent that uses Pacemaker's tools as pgsql does.</summary>
[Trait("Suite", "extended")]
public sealed class CoordinatedCloneTests : IDisposable
{
    private const string Agent = """
        #!/bin/sh
        cd "$OCF_RESKEY_folder" || exit 1
        insist() { until "$@"; do sleep 0.2; done; }
        case $1 in
            start) echo 0 >role; insist crm_master -l reboot -v 10 ;;
            promote) echo 8 >role; insist crm_attribute --type crm_config --name leader -v "$(crm_node -n)" ;;
            demote) insist crm_master -l reboot -v 10; echo 0 >role ;;
            stop) insist crm_master -l reboot -D; rm -f role ;;
            notify)
                echo "$OCF_RESKEY_CRM_meta_notify_type-$OCF_RESKEY_CRM_meta_notify_operation" \
                    "$OCF_RESKEY_CRM_meta_notify_master_uname>$OCF_RESKEY_CRM_meta_notify_promote_uname" >>notices
                [ ! -e deaf ] ;;
            monitor)
                if [ -e unscored ]; then insist crm_master -l reboot -D; fi
                if [ -e ban ]; then rm ban; crm_resource --ban -r db; fi
                if [ -e ahead ]; then rm ahead; insist crm_resource -B -r db -N a -Q; fi
                if [ -e hang ]; then mv hang hangs; while :; do crm_attribute -N b -n seen -v yes; sleep 1; done; fi
                exit "$(cat role || echo 7)" ;;
        esac

        """;

    private readonly SeparateHosts _hosts = new(3);

    public void Dispose() => _hosts.Dispose();

    [RootFact]
    public void Copies_are_notified_keep_attributes_and_demote_without_quorum()
    {
        Start();
        MoveTo(1);
        _hosts.WaitForStatus(2, "db on b: secondary, score 10");
        _hosts.Order(2, "restart");
        _hosts.WaitForStarts(2, 3);
        _hosts.WaitForStatus(2, "db on b: secondary, score 10");

        File.WriteAllText(_hosts.Own(1, "deaf"), "");
        MoveTo(2);
        string[] move = ["pre-demote a>b", "post-demote a>b", "pre-promote a>b", "post-promote a>b"];
        foreach (var host in (int[])[1, 2])
            _hosts.Until(() => _hosts.Lines(host, "notices").TakeLast(4).SequenceEqual(move), $"host {host} is not told of the move");
        _hosts.WaitForStatus(1, "its notification post-promote failed");
        Assert.Equal("b", _hosts.Command(3, "attribute leader").Trim());
        _hosts.Command(3, "attribute kept --node a --set forever");
        Assert.Contains("512", _hosts.Command(3, $"attribute long --set {new string('x', 513)}", exitCode: 1), StringComparison.Ordinal);
        File.WriteAllText(_hosts.Own(1, "ban"), "");
        _hosts.WaitForStatus(1, "tool-refused db: crm_resource --ban");
        File.WriteAllText(_hosts.Own(1, "ahead"), "");
        _hosts.Until(() => !File.Exists(_hosts.Own(1, "role")), "a banned copy keeps running");
        _hosts.WaitForStatus(1, "attribute banned-db --node a --delete");
        _hosts.Command(3, "attribute banned-db --node a --delete");
        _hosts.WaitForStatus(1, "db on a: secondary, score 10");

        File.WriteAllText(_hosts.Own(2, "hang"), "");
        _hosts.Until(() => File.Exists(_hosts.Own(2, "hangs")), "the primary is not monitored");
        Kill(1);
        Kill(3);
        _hosts.Until(() => !File.Exists(_hosts.Own(2, "role")), "the primary does not stop without quorum");
        _hosts.Command(2, "attribute kept --node a", exitCode: 1);
        Kill(2);
        _hosts.Start(1);
        _hosts.Start(3);
        _hosts.WaitForStatus(3, "a kept=forever (forever)");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_move_to_a_MariaDB_secondary_says_how_to_switch_over()
    {
        Start("mariadb");
        MoveTo(1);
        _hosts.WaitForStatus(2, "db on b: secondary, score 10");
        File.WriteAllText(_hosts.Own(2, "unscored"), "");
        _hosts.Until(() => Enumerable.Range(1, 3).SelectMany(host => _hosts.Report(host).Placement)
            .Any(plan => plan.Candidates.Any(c => c is { Node: "b", Verdict: "ruled-out" })), "b keeps its score");

        var said = _hosts.Command(1, "move store b", exitCode: 1);
        Assert.Contains("To switch over, run standby on the primary.", said, StringComparison.Ordinal);
    }

    [RootFact]
    public void Ping_and_ethmonitor_work_as_conditions()
    {
        Directory.CreateDirectory(_hosts.StateOf(1));
        const string Ping = "ocf-check pacemaker:ping attempts=1 timeout=2 host_list=";
        const string Link = "ocf-check heartbeat:ethmonitor interface=eth0 link_status_only=true repeat_count=1";
        Assert.Contains("reports 7", _hosts.Command(1, Ping + "10.88.0.2 multiplier=7"), StringComparison.Ordinal);
        Assert.Contains("reports 1", _hosts.Command(1, Ping + "10.88.0.2 --min 2", exitCode: 1), StringComparison.Ordinal);
        Assert.Contains("reports 1", _hosts.Command(1, Link), StringComparison.Ordinal);
        _hosts.Run(1, "ip link set eth0 down");
        Assert.Contains("reports 0", _hosts.Command(1, Ping + "10.88.0.2", exitCode: 1), StringComparison.Ordinal);
        Assert.Contains("reports 0", _hosts.Command(1, Link, exitCode: 1), StringComparison.Ordinal);
    }

    private void MoveTo(int host)
    {
        _hosts.Until(() => _hosts.Ask(1, new ControlRequest("move", "store", AgentCluster.NameOf(host))) != "", "the move is refused");
        _hosts.WaitForOwner(host);
    }

    private void Kill(int host)
    {
        _hosts.SignalAgent(host, "KILL");
        _hosts.WaitForAgentEnd(host);
    }

    private void Start(string type = "database")
    {
        Tool.Feed(Agent, "install", "-D", "/dev/stdin", _hosts.PathOf("ocf/resource.d/heartbeat/" + type));
        var enter = _hosts.Wrapper;
        _hosts.Wrapper = host => [.. enter(host), "env", "OCF_ROOT=" + _hosts.PathOf("ocf")];
        var clone = new OcfResource
        {
            Name = "db",
            Type = type,
            OnEveryMember = true,
            Promotable = true,
            Coordinated = true,
            MonitorIntervalMs = 500,
            Parameters = new Dictionary<string, string>(StringComparer.Ordinal) { ["folder"] = _hosts.Here },
        };
        var role = new PrimaryResource { Name = "role", Of = "db", MonitorIntervalMs = 500, MonitorTimeoutMs = 600_000 };
        var vip = new IpResource { Name = "vip", Address = AgentCluster.Vip.ToString(), PrefixLength = 24, Interface = "eth0" };
        var trio = SeparateHosts.Trio(
            new Group { Name = "servers", Resources = [clone], Preferences = [new NodePreference("c", -1)] },
            new Group { Name = "store", Resources = [role, vip], Constraints = [new GroupConstraint(ConstraintKind.With, "servers")] });
        _hosts.StartAll(trio with { Timing = trio.Timing with { DeadtimeMs = 4_000 }, Failback = new Failback() });
        _hosts.WaitForStatus(1, "cluster leader=");
    }
}
