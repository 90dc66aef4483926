using ClusterPortal.Shared.Topology;
using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests;

/// <summary>The other nodes count on a watchdog's reset, so neither systemd nor the agent's own end may delay it.</summary>
public sealed class WatchdogTests : IDisposable
{
    private const string Reset = "Initiating system reboot";
    private const int WatchdogSeconds = 30;

    // The writer ignores SIGTERM, so systemd's last phase waits 90 s for it. On the shared disk each guest has a sector that only it
    // writes, and a writer that sees the other sector change reports it on the console.
    private static readonly string Setup = $$"""
        cat >/usr/local/bin/writer <<'END'
        #!/bin/bash
        trap '' HUP TERM
        disk=$(ls /dev/ubdc /dev/vdc 2>/dev/null) me=$(hostname | tail -c 2)
        other() { dd if=$disk bs=4096 skip=$((3 - me)) count=1 iflag=direct status=none | head -c 36 | tr -d '\0'; }
        seen=$(other)
        while sleep 1; do
          dd if=/proc/sys/kernel/random/uuid of=$disk bs=4096 seek=$me conv=sync oflag=direct status=none && touch /run/written
          now=$(other)
          [ -z "$now" ] || [ "$now" = "$seen" ] || { echo "two writers" >/dev/console; seen=$now; }
        done
        END
        chmod +x /usr/local/bin/writer
        mkdir -p /etc/clusterportal /etc/systemd/system.conf.d
        printf 'watchdog = /dev/watchdog\nwatchdog-seconds = {{WatchdogSeconds}}\n' >/etc/clusterportal/agent.conf
        # As on a server, systemd's device is the agent's. RebootWatchdogSec keeps its default.
        printf '[Manager]\nWatchdogDevice=%s\n' $(readlink -m /dev/watchdog) >/etc/systemd/system.conf.d/lab.conf
        systemctl daemon-reexec
        """;

    private static readonly Group Writer = new()
    {
        Name = "writer",
        Resources =
        [
            Patient(new CommandResource
            {
                Name = "writer",
                Start = ["sh", "-c", "setsid /usr/local/bin/writer >/dev/null 2>&1 & echo $! >/run/writer"],
                Stop = ["test", "!", "-e", "/run/writer"],
                Monitor = ["sh", "-c", "test -e /run/writer || exit 3"],
            }),
        ],
    };

    private readonly MachineLab _lab = new(3);

    [RootFact]
    public void A_service_that_cannot_be_stopped_never_runs_twice()
    {
        Parallel.ForEach(_lab.Guests, guest => _lab.Run(guest, Setup));
        _lab.StartAgents(Topology(_lab, Writer) with { Failback = new Failback { Mode = FailbackMode.Off } });
        WaitForWriter(1);
        Assert.Contains("RebootWatchdogSec=0", _lab.Run(1, $"{Unit} status"), StringComparison.Ordinal);
        The_holder_gives_way_to_the_next_agent_and_ends_with_a_clean_stop();

        FailOver(from: 1, to: 2, "systemctl reboot");
        Boot(1);
        // The last close of the device would feed it, here shortly before the reset is due.
        FailOver(from: 2, to: 1, $"agent=$(systemctl show -p MainPID --value {Unit}); kill -STOP $agent; sleep {WatchdogSeconds - 8}; "
            + "systemctl --no-block reboot; kill -KILL $agent");
    }

    public void Dispose() => _lab.Dispose();

    private void The_holder_gives_way_to_the_next_agent_and_ends_with_a_clean_stop()
    {
        const string Holders = "grep -las '^@clusterportal-watchdog' /proc/[0-9]*/cmdline || true";
        foreach (var step in new[] { $"{Unit} restart", $"systemctl kill --kill-who=main -s KILL {Unit}" })
        {
            var before = _lab.Run(2, Holders);
            Assert.NotEqual("", before);
            _lab.Run(2, step);
            _lab.Until(() => _lab.Run(2, Holders) is { Length: > 0 } holders && holders != before, $"no new holder follows \"{step}\"");
            WaitForMember(2);
            Assert.DoesNotContain("watchdog-refused", _lab.Run(2, $"{Unit} status"), StringComparison.Ordinal);
        }

        _lab.Run(2, $"dmesg --clear; systemctl stop {Unit}");
        Assert.Equal("", _lab.Run(2, Holders));
        Assert.DoesNotContain("watchdog did not stop", _lab.Run(2, "dmesg"), StringComparison.Ordinal);
        _lab.Run(2, $"systemctl start {Unit}");
        WaitForMember(2);
    }

    private void FailOver(int from, int to, string fault)
    {
        Assert.DoesNotContain(Reset, _lab.Console(from), StringComparison.Ordinal);
        _lab.Try(from, fault);
        _lab.Until(() => _lab.Console(from).Contains(Reset, StringComparison.Ordinal) || Writes(to), $"guest {from} is not reset");
        Assert.Contains(Reset, _lab.Console(from), StringComparison.Ordinal);
        _lab.PowerOff(from); // user-mode Linux hangs after softdog's reset
        WaitForWriter(to);
        Assert.All(_lab.Guests, guest => Assert.DoesNotContain("two writers", _lab.Console(guest), StringComparison.Ordinal));
    }

    private void Boot(int guest)
    {
        _lab.PowerOn(guest);
        _lab.WaitForBoot(guest);
        WaitForMember(guest);
    }

    private void WaitForMember(int guest) => _lab.Until(
        () => _lab.Try(guest, $"{Unit} status --details | grep 'ms left'") is not null, $"guest {guest} does not join");

    private void WaitForWriter(int guest) => _lab.Until(() => Writes(guest), $"guest {guest} does not write");

    private bool Writes(int guest) => _lab.Try(guest, "test -e /run/written") is not null;
}
