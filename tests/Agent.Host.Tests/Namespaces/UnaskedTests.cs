using System.Diagnostics;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>A real agent whose questions get no answer, although the service works.</summary>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed class UnaskedTests
{
    private static readonly IpResource Vip = new() { Name = "ip", Address = "10.88.0.50" };

    [RootFact]
    public void An_agent_that_can_start_no_process_keeps_its_group_and_says_so() => KeepsItsGroup(scriptsStart: false);

    [RootFact]
    public void A_script_that_cannot_fork_says_nothing_about_its_subject() => KeepsItsGroup(scriptsStart: true);

    [RootFact]
    public void A_node_that_can_start_no_thread_takes_a_VIP_over_and_runs_the_hooks_of_later_events()
    {
        using var limit = new TaskLimit();
        using var cluster = new VipCluster();
        var note = cluster.PathOf("stopped");
        NotifyHook[] hooks =
        [
            new() { On = NotifyEvent.Start, Command = ["true"] }, new() { On = NotifyEvent.Stop, Command = ["touch", note] },
        ];
        cluster.Start([new Group { Name = "g", Resources = [Vip], Notify = hooks }]);
        cluster.WaitForOwner(1);
        cluster.Until(() => cluster.HasAgreedOnQuorum(2), "host 2 has not joined");

        limit.Add(cluster[2].Id);
        limit.Allow(1);
        cluster.WaitForStatus(2, "can start no process");
        cluster.Kill(1);
        cluster.WaitForOwner(2);
        cluster.Until(() => cluster.Logs().Contains("this machine can start no process", StringComparison.Ordinal), "no hook has failed");

        limit.Lift();
        File.Delete(note);
        cluster.Order(2, "standby");
        cluster.Until(() => File.Exists(note), "no hook runs afterwards");
    }

    [RootFact]
    public void A_monitor_that_times_out_ends_its_service_only_when_the_VIP_does_not_answer()
    {
        using var cluster = new VipCluster();
        var (runs, hangs) = (cluster.PathOf("runs"), cluster.PathOf("hangs"));
        var service = Service(runs, $"test ! -e {hangs} || sleep 100") with { MonitorTimeoutMs = 2_000 };
        var check = new HealthCheck { Type = CheckType.Negotiate, Service = "http", Port = 8080, Request = "/" };
        using var server = Process.Start("ip", ["netns", "exec", cluster.Network.Host(1), "sh", "-c",
            $"exec python3 -m http.server --directory {cluster.PathOf("")} 8080 >/dev/null 2>&1"]);
        try
        {
            cluster.Start([new Group { Name = "g", Resources = [service, Vip], ClientCheck = check }]);
            cluster.WaitForOwner(1);
            cluster.Until(() => cluster.Run(1, "ss -Htln").Contains(":8080", StringComparison.Ordinal), "the server does not listen");

            File.WriteAllText(hangs, "");
            cluster.WaitForStatus(1, "its VIP answers, but it cannot be monitored");
            Assert.Null(ReportOf(cluster).ResourceFailures);

            Tool.Signal(server, "STOP");
            cluster.Until(() => ReportOf(cluster).ResourceFailures is [_], "a server that hangs does not fail");
        }
        finally
        {
            server.Kill();
        }
    }

    /// <summary>The control group stands for the unit's, and a script for a systemctl whose systemd hangs.</summary>
    [RootFact]
    public void A_unit_outlasts_a_hung_systemd_for_as_long_as_its_processes_do()
    {
        using var limit = new TaskLimit(suffix: ".service");
        using var cluster = new VipCluster();
        var (tools, hangs) = (Directory.CreateDirectory(cluster.PathOf("tools")).FullName, cluster.PathOf("hangs"));
        File.WriteAllText(tools + "/systemctl", $"""
            #!/bin/sh
            test ! -e {hangs} || exec sleep 100
            active={tools}/active-$(stat -Lc %i /proc/self/ns/net)
            case $1 in
              start) touch $active ;;
              stop) rm -f $active ;;
              is-active) echo active ;;
              show) if test -e $active; then echo ActiveState=active; else echo ActiveState=inactive; fi ;;
            esac
            """);
        Tool.Run("chmod", "+x", tools + "/systemctl");
        var unit = new SystemdResource { Name = "unit", Unit = limit.Name, MonitorIntervalMs = 500, MonitorTimeoutMs = 2_000 };
        var condition = new SystemdCondition { Name = "active", Unit = limit.Name, IntervalMs = 500, TimeoutMs = 2_000 };
        using var daemon = Process.Start("sleep", "1000");
        try
        {
            limit.Add(daemon.Id);
            cluster.Start([new Group { Name = "g", Resources = [unit, Vip], Conditions = [condition] }],
                wrapper: ["env", $"PATH={tools}:{Environment.GetEnvironmentVariable("PATH")}"]);
            cluster.WaitForOwner(1);
            var before = Disruptions(cluster);

            File.WriteAllText(hangs, "");
            cluster.WaitForStatus(1, "it cannot be monitored: systemd does not answer");
            cluster.Until(() => ReportOf(cluster).Conditions.Any(one => one is { Name: "active", State: ConditionState.Passing }
                && one.Detail.Contains("systemd does not answer", StringComparison.Ordinal)), "the condition does not say why");
            Assert.Equal(before, Disruptions(cluster));

            daemon.Kill();
            cluster.Until(() => cluster.Logs().Contains("the unit's processes have ended", StringComparison.Ordinal), "nothing fails");
            File.Delete(hangs);
        }
        finally
        {
            daemon.Kill();
        }
    }

    private static void KeepsItsGroup(bool scriptsStart)
    {
        using var limit = new TaskLimit();
        using var cluster = new VipCluster();
        var (runs, number) = (cluster.PathOf("runs"), cluster.PathOf("number"));
        string[] pipeline = ["sh", "-c", "sleep 0.1 | sleep 0.1 | sleep 0.1 | sleep 0.1 | sleep 0.1 | sleep 0.1"];
        var service = Service(runs, pipeline[2]);
        NodeCondition[] conditions =
        [
            new ScriptCondition { Name = "script", Command = pipeline, IntervalMs = 500, TimeoutMs = 20_000 },
            new FileCondition { Name = "file", Path = number, IntervalMs = 500, TimeoutMs = 20_000 },
        ];
        var balanced = new VirtualService
        {
            Name = "web",
            Address = Vip.Address,
            Port = 80,
            Check = new HealthCheck { Type = CheckType.Command, Command = pipeline, IntervalMs = 500, TimeoutMs = 20_000 },
            RealServers = [new RealServer { Address = "10.88.0.4", Port = 80 }],
        };
        Resource[] resources = [service, Vip, new DirectorResource { Name = "director", VirtualServices = ["web"] }];
        cluster.Start([new Group { Name = "g", Resources = resources, Conditions = conditions }],
            topology => topology with { VirtualServices = [balanced] }, ["env", "CLUSTERPORTAL_SIMULATE_IPVS=1"]);
        cluster.WaitForOwner(1);
        cluster.Until(() => ReportOf(cluster).Checks is [{ State: CheckState.Up }], "the real server is not up");
        var before = Disruptions(cluster);

        limit.Add(cluster[1].Id);
        limit.Allow(scriptsStart ? cluster[1].Threads.Count + 4 : 1);
        cluster.WaitForStatus(1, "can start no process");
        cluster.Until(() => ReportOf(cluster).Resources is [{ State: GroupState.Started, Impaired: true } one]
            && one.Detail == "it cannot be monitored: this machine can start no process", "the resource is not shown as unmonitored");
        cluster.Until(() => limit.Refusals > 100, "the agent does not try again");
        Assert.Contains(NodeWarning.CannotFork, ReportOf(cluster).Warnings);
        Assert.Equal(CheckState.Up, ReportOf(cluster).Checks.Single().State);
        Assert.Equal(1, cluster.Owner);

        limit.Lift();
        cluster.Until(() => ReportOf(cluster) is { Resources: [{ Impaired: null }] } report
            && !report.Warnings.Contains(NodeWarning.CannotFork), "the warning stays");
        Assert.Equal(before, Disruptions(cluster));
        File.Delete(runs);
        cluster.Until(() => ReportOf(cluster).ResourceFailures is [_], "the monitor finds no failure afterwards");
    }

    private static CommandResource Service(string runs, string monitor)
    {
        var isHere = $"grep -qxF $(readlink /proc/self/ns/net) {runs}";
        return new CommandResource
        {
            Name = "service",
            Start = ["sh", "-c", $"readlink /proc/self/ns/net >{runs}"],
            Stop = ["sh", "-c", $"! {isHere} || rm {runs}"],
            Monitor = ["sh", "-c", $"{isHere} || exit 3; {monitor}"],
            MonitorIntervalMs = 500,
        };
    }

    /// <summary>On a busy machine, an agent's first report can outlast the control socket's timeout.</summary>
    private static NodeReport ReportOf(VipCluster cluster)
    {
        NodeReport? report = null;
        cluster.Until(() => (report = cluster.TryReport(1)) is not null, "host 1 gives no report");
        return report!;
    }

    private static List<string> Disruptions(VipCluster cluster) =>
    [
        .. ((string[])[EventKind.AgentStarted, EventKind.LeaseLost, EventKind.GroupStopped, EventKind.CheckFailed])
            .SelectMany(kind => cluster.Events(1, kind)),
    ];
}
