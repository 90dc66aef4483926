"""A machine that boots with a wrong time of day.

The lab's hosts share this machine's clock. So libfaketime shifts the time of day of the agent and of the programs that it starts.
"""
import time

from fault import ENDS_SERVICE, Fault, Scene
from host import Host
from machine_faults import lose_power
from page import Failure
from reader import act

# A hardware clock that keeps the local time of East Asia.
AHEAD = "+8h"
CORRECTION_SECONDS = 10
OFFSET = "/etc/faketimerc"
INSTALL = f"""
apt-get install --no-install-recommends libfaketime
echo +0 >{OFFSET}
install -D -m 644 /dev/stdin /etc/systemd/system/clusterportal-agent.service.d/clock.conf <<EOF
[Service]
Environment=LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketimeMT.so.1) FAKETIME_CACHE_DURATION=1 FAKETIME_DISABLE_SHM=1
Environment=FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1
EOF
"""
IS_SHIFTED = "grep -q libfaketime /proc/$(systemctl show --property MainPID --value clusterportal-agent)/maps"


def install_clock(scene: Scene) -> None:
    """It takes effect at the next boot."""
    scene.run(INSTALL)


def set_clock(scene: Scene, host: Host, offset: str) -> None:
    scene.cluster.run(host.name, f"echo {offset} >{OFFSET}.new; mv {OFFSET}.new {OFFSET}")


def boot_ahead(scene: Scene, host: Host) -> None:
    set_clock(scene, host, AHEAD)
    host.shut_down()
    act(scene.lab, "power on", None, host.name)
    if scene.cluster.attempt(host.name, IS_SHIFTED) is None:
        raise Failure(f"The agent of {host.name} does not run with libfaketime.")


def reboot_ahead(scene: Scene) -> None:
    boot_ahead(scene, scene.host)
    scene.last()
    set_clock(scene, scene.host, "+0")


def correct_backup_late(scene: Scene) -> None:
    scene.cluster.run(scene.other.name, INSTALL)
    boot_ahead(scene, scene.other)
    time.sleep(CORRECTION_SECONDS)
    set_clock(scene, scene.other, "+0")


def fail_over_to_corrected(scene: Scene) -> None:
    correct_backup_late(scene)
    lose_power(scene)


FAULTS = [
    Fault("wrong-clock", "You reboot the machine, and its clock is 8 hours ahead until NTP corrects it", reboot_ahead, CORRECTION_SECONDS,
          ENDS_SERVICE, is_planned=True, prelude=install_clock),
    Fault("wrong-clock-peer", "The machine loses power, after the backup node has booted with a wrong clock", lose_power, 25,
          ENDS_SERVICE, prelude=correct_backup_late),
    Fault("wrong-clock-own", "The machine boots with a wrong clock, takes over in a failover, and later loses power", lose_power, 25,
          ENDS_SERVICE, prelude=fail_over_to_corrected),
]
