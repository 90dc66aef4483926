using ClusterPortal.Shared.Topology;
using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests;

/// <summary>The agent under systemd, with softdog armed. The steps share one cluster, because booting it is most of the time.</summary>
public sealed class SystemdTests : IDisposable
{
    private const string Vip = "10.77.0.50";

    /// <summary>Longer than TimeoutStopSec below.</summary>
    private const int SlowStopSeconds = 13;

    // Each unit says on the console what it still finds when its stop ends. "After=multi-user.target" is common, and invites a cycle.
    private static readonly string Setup = $$"""
        cd /etc/systemd/system
        cat >/usr/local/bin/stopped <<'END'
        #!/bin/sh
        [ $1 != web ] || sleep $(cat /run/slow || echo 0)
        echo "$1 stopped: db $(systemctl is-active db), $(grep -c /srv/my-data /proc/mounts) mounted" >/dev/console
        END
        chmod +x /usr/local/bin/stopped
        {{WebUnit(@"ExecStop=/usr/local/bin/stopped web\n")}}
        printf '[Unit]\nAfter=multi-user.target\n[Service]\nExecStart=/bin/sleep infinity\nExecStop=/usr/local/bin/stopped db\n' \
          >db.service
        printf '[Service]\nExecStart=/bin/sleep infinity\n' >tracked.service
        mkdir {{Unit}}.service.d
        cat >{{Unit}}.service.d/lab.conf <<'END'
        [Service]
        ExecStart=
        ExecStart=/usr/sbin/{{Unit}} run --watchdog /dev/watchdog --watchdog-seconds 60
        TimeoutStopSec=10
        END
        systemctl start tracked
        """;

    private static readonly Group Web = new()
    {
        Name = "web",
        Conditions = [new SystemdCondition { Name = "tracked", Unit = "tracked", IntervalMs = 2_000, TimeoutMs = 60_000 }],
        Resources =
        [
            new IpResource { Name = "ip", Address = Vip, Interface = "eth0" },
            Patient(new CommandResource
            {
                Name = "worker",
                Start = ["sh", "-c", "sleep infinity & echo $! >/run/worker"],
                Stop = ["sh", "-c", "xargs kill </run/worker; true"],
            }),
            Patient(new FilesystemResource { Name = "data", Device = "data", Directory = "/srv/my-data", FsType = "tmpfs" }),
            Patient(new SystemdResource { Name = "db", Unit = "db" }),
            Patient(new SystemdResource { Name = "web", Unit = "web.service" }),
        ],
    };

    private readonly MachineLab _lab = new(3);

    [RootFact]
    public void Stop_restart_and_poweroff_hand_over_in_order_without_a_reset_or_an_operator()
    {
        Parallel.ForEach(_lab.Guests, guest => _lab.Run(guest, Setup));
        var votersOwn = _lab.Run(3, "systemctl start db; systemctl show -p MainPID db");
        _lab.StartAgents(Web);
        _lab.WaitForOwner(Vip, 1);

        A_process_killed_for_memory_leaves_the_agent_alone();
        The_group_follows_a_tracked_unit();
        Stopping_the_agent_waits_for_a_slow_unit();
        Poweroff_keeps_the_order_of_the_group();
        The_survivor_restarts_its_agent_and_serves_again();

        Assert.Equal(votersOwn, _lab.Run(3, "systemctl show -p MainPID db"));
        // The kernel says the first when a watchdog is closed without being disarmed.
        Assert.All(_lab.Guests, guest => Assert.DoesNotMatch("watchdog did not stop|Initiating system reboot", _lab.Console(guest)));
    }

    public void Dispose() => _lab.Dispose();

    private void A_process_killed_for_memory_leaves_the_agent_alone()
    {
        var agent = _lab.Run(1, $"systemctl show -p MainPID,ActiveState {Unit}");
        _lab.Run(1, "echo 1000 >/proc/$(cat /run/worker)/oom_score_adj; echo f >/proc/sysrq-trigger");
        _lab.Until(() => _lab.Try(1, $"journalctl -u {Unit} | grep 'OOM killer'") is not null, "systemd does not notice the kill");
        Assert.Equal(agent, _lab.Run(1, $"systemctl show -p MainPID,ActiveState {Unit}"));
    }

    private void The_group_follows_a_tracked_unit()
    {
        _lab.Run(1, "systemctl stop tracked");
        _lab.WaitForOwner(Vip, 2);
        _lab.Run(1, "systemctl start tracked");
        _lab.WaitForOwner(Vip, 1);
    }

    private void Stopping_the_agent_waits_for_a_slow_unit()
    {
        var result = _lab.Run(1, $"echo {SlowStopSeconds} >/run/slow; systemctl stop {Unit}; systemctl show -p Result --value {Unit}");
        Assert.Equal("success", result);
        Assert.Equal("", _lab.Run(1, "systemctl list-units --no-legend 'clusterportal-*' db.service web.service"));
        _lab.WaitForOwner(Vip, 2);
        _lab.Run(1, $"echo 5 >/run/slow; systemctl start {Unit}");
        _lab.WaitForOwner(Vip, 1);
    }

    private void Poweroff_keeps_the_order_of_the_group()
    {
        const string Holds = "systemctl list-units --no-legend --state=active 'clusterportal-hold-*' | wc -l";
        _lab.Until(() => _lab.Try(1, Holds) == "3", "the mount and the units are not ordered before the agent");
        var before = _lab.Console(1).Length;
        _lab.Try(1, "systemctl poweroff");
        _lab.Until(() => !_lab.IsOn(1), "guest 1 does not power off");
        Assert.Equal(
            ["web stopped: db active, 1 mounted", "db stopped: db deactivating, 1 mounted"],
            _lab.Console(1)[before..].Split('\n').Select(line => line.Trim())
                .Where(line => line.Contains(" stopped: ", StringComparison.Ordinal)));
        _lab.WaitForOwner(Vip, 2);
    }

    private void The_survivor_restarts_its_agent_and_serves_again()
    {
        _lab.Run(2, $"systemctl restart {Unit}");
        _lab.WaitForOwner(Vip, 2);
    }
}
